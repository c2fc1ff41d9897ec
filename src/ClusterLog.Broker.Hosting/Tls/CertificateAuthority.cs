using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>A private CA in a directory. It writes ECDSA P-256 certificates as NAME.crt, and owner-only keys as NAME.key.</summary>
internal sealed class CertificateAuthority : IDisposable
{
    public const int DefaultDays = 365;
    public const int CaDays = 3650;
    public const string NameForm = "1 to 64 letters, digits and . _ - @, starting with a letter or digit, and not \"ca\"";

    private const string CaName = "ca";

    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromHours(1);

    private readonly string _directory;
    private readonly TimeProvider _time;
    private readonly X509Certificate2 _root;

    private CertificateAuthority(string directory, TimeProvider time)
    {
        (_directory, _time) = (Directory.CreateDirectory(directory).FullName, time);
        var (certificateFile, keyFile) = FilesOf(_directory, CaName);
        if (!File.Exists(certificateFile) && !File.Exists(keyFile))
        {
            CreateRoot();
        }

        CaFile = certificateFile;
        _root = new TlsFiles(null, certificateFile, keyFile, null).Load().Identity!.TargetCertificate;
    }

    public string CaFile { get; }

    /// <summary>Opens ca.crt and ca.key, or creates them if neither exists.</summary>
    /// <exception cref="IOException">One is missing or invalid.</exception>
    public static CertificateAuthority OpenOrCreate(string directory, TimeProvider time) => new(directory, time);

    public static (string CertificateFile, string KeyFile) FilesOf(string directory, string name) =>
        (Path.Combine(directory, name + ".crt"), Path.Combine(directory, name + ".key"));

    public static bool IsValidName(string name) => name.Length is > 0 and <= 64
        && char.IsLetterOrDigit(name[0])
        && name.All(static c => char.IsLetterOrDigit(c) || c is '.' or '_' or '-' or '@')
        && !name.Equals(CaName, StringComparison.OrdinalIgnoreCase);

    /// <summary>Writes or replaces a broker's certificate for these DNS names and IP addresses.</summary>
    public (string CertificateFile, string KeyFile) IssueBroker(string name, IEnumerable<string> hosts, int days = DefaultDays) =>
        Issue(name, [.. hosts, TlsSettings.DefaultPeerName], days);

    /// <summary>Writes or replaces a client's certificate. Its common name is the user name.</summary>
    public (string CertificateFile, string KeyFile) IssueClient(string name, int days = DefaultDays) => Issue(name, [], days);

    /// <summary>Writes or replaces a certificate for clientAuth, and with hosts also serverAuth. It expires no later than the CA.</summary>
    public (string CertificateFile, string KeyFile) Issue(string name, IReadOnlyList<string> hosts, int days = DefaultDays)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CreateRequest(IsValidName(name) ? name : throw new ArgumentException($"Expected {NameForm}.", nameof(name)), key, isCa: false);
        var usages = new OidCollection { new Oid(TlsSnapshot.ClientUsage) };
        if (hosts.Count > 0)
        {
            usages.Add(new Oid(TlsSnapshot.ServerUsage));
            request.CertificateExtensions.Add(CreateAlternativeNames(hosts));
        }

        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        var now = _time.GetUtcNow();
        var (start, end) = (new[] { now - ClockSkewMax, _root.NotBefore }.Max(), new[] { now.AddDays(days), _root.NotAfter }.Min());
        try
        {
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_root, true, false));
            using var certificate = request.Create(_root, start, end, RandomNumberGenerator.GetBytes(16));
            return Write(name, certificate, key);
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException)
        {
            throw new IOException($"Cannot sign with '{CaFile}', which must be an unexpired ECDSA CA: {error.Message}", error);
        }
    }

    public void Dispose() => _root.Dispose();

    private static CertificateRequest CreateRequest(string name, ECDsa key, bool isCa)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCa, isCa, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(isCa ? X509KeyUsageFlags.KeyCertSign : X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static X509Extension CreateAlternativeNames(IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts.Distinct())
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        return names.Build();
    }

    private static void WriteAtomically(string path, string pem, bool isSecret) => CredentialFile.Write(path, Encoding.ASCII.GetBytes(pem + "\n"), isSecret);

    private void CreateRoot()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = _time.GetUtcNow();

        // A unique name tells the old CA from the new one during a rotation.
        using var root = CreateRequest($"ClusterLog CA {RandomNumberGenerator.GetHexString(8)}", key, isCa: true)
            .CreateSelfSigned(now - ClockSkewMax, now.AddDays(CaDays));
        Write(CaName, root, key);
    }

    private (string CertificateFile, string KeyFile) Write(string name, X509Certificate2 certificate, ECDsa key)
    {
        var files = FilesOf(_directory, name);
        WriteAtomically(files.KeyFile, key.ExportPkcs8PrivateKeyPem(), isSecret: true);
        WriteAtomically(files.CertificateFile, certificate.ExportCertificatePem(), isSecret: false);
        return files;
    }
}
