using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace ClusterLog.Protocol.Transports;

/// <summary>Reads certificates and keys from PEM, DER or PKCS#12 files, told apart by content. An empty path means no file.</summary>
internal sealed record TlsFiles(string? CaFile, string? CertificateFile, string? KeyFile, string? PasswordFile)
{
    private const int FileBytesMax = 1 << 20;
    private const string PemStart = "-----BEGIN ";

    /// <summary>On Windows and macOS, a key can be exported only if this says so.</summary>
    public X509KeyStorageFlags KeyStorage { get; init; }

    /// <summary>Reads the files. Returns <paramref name="previous"/> if their content is unchanged.</summary>
    /// <exception cref="IOException">A file is unreadable or invalid; the message names it.</exception>
    public TlsSnapshot Load(TlsSnapshot? previous = null)
    {
        var (ca, certificate, key, password) = (Read(CaFile), Read(CertificateFile), Read(KeyFile), Read(PasswordFile));
        var digest = string.Concat(new[] { ca, certificate, key, password }.Select(static bytes => Convert.ToHexString(SHA256.HashData(bytes ?? []))));
        return digest == previous?.Digest ? previous : new TlsSnapshot(
            digest,
            ca is null ? null : ParseCertificates(CaFile, ca),
            certificate is null ? null : ParseIdentity(certificate, key, password is null ? null : Decode(password).Split('\r', '\n')[0]));
    }

    /// <summary>Parses PEM text in place of the files, whose paths then only name it in errors. Empty: none.</summary>
    /// <exception cref="IOException">A text is invalid.</exception>
    public TlsSnapshot Parse(string ca, string certificate, string key) => new(
        Digest: "",
        ca.Length == 0 ? null : ParseCertificates(CaFile, Encoding.UTF8.GetBytes(ca)),
        certificate.Length == 0
            ? null
            : ParseIdentity(Encoding.UTF8.GetBytes(certificate), Encoding.UTF8.GetBytes(key), password: null));

    private static byte[]? Read(string? path)
    {
        if (string.IsNullOrEmpty(path))
        {
            return null;
        }

        try
        {
            using var file = Directory.Exists(path) ? throw new IOException("It is a directory.") : File.OpenRead(path);
            var bytes = new byte[1 + (file.CanSeek ? Math.Min(file.Length, FileBytesMax) : FileBytesMax)];
            var count = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            return count > FileBytesMax ? throw new IOException("It is larger than 1 MiB.") : bytes[..count];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw path.Contains(PemStart, StringComparison.Ordinal)
                ? new IOException("A TLS setting holds PEM text instead of the path of a file.")
                : new IOException($"Cannot read TLS file '{path}': {error.Message}", error);
        }
    }

    private static string Decode(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes), Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    // Concatenated files may have a byte order mark, or no line break, between two blocks.
    private static string DecodePem(byte[] bytes) =>
        Decode(bytes).Replace('\uFEFF', '\n').Replace(PemStart, "\n" + PemStart, StringComparison.Ordinal);

    private static X509Certificate2Collection ParseCertificates(string? path, byte[] bytes)
    {
        try
        {
            var text = DecodePem(bytes);
            var expected = text.AsSpan().Count(PemStart + "CERTIFICATE-");
            if (expected == 0)
            {
                return [X509CertificateLoader.LoadCertificate(bytes)];
            }

            // The import skips damaged blocks, which would silently drop a CA from a half-written bundle.
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(text);
            return certificates.Count == expected ? certificates : throw new IOException($"'{path}' holds a truncated or damaged certificate.");
        }
        catch (CryptographicException error)
        {
            throw new IOException($"'{path}' is not a valid PEM or DER certificate file.", error);
        }
    }

    private SslStreamCertificateContext ParseIdentity(byte[] certificate, byte[]? key, string? password)
    {
        var isPkcs12 = key is null && !Decode(certificate).Contains(PemStart, StringComparison.Ordinal);
        try
        {
            var chain = isPkcs12
                ? X509CertificateLoader.LoadPkcs12Collection(certificate, password, KeyStorage)
                : ParseCertificates(CertificateFile, certificate);
            var leaf = isPkcs12 ? chain.FirstOrDefault(static one => one.HasPrivateKey) : AddKey(chain[0], DecodePem(key ?? certificate), password);
            return SslStreamCertificateContext.Create(leaf ?? throw new IOException($"'{CertificateFile}' holds no private key."), chain, offline: true);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or NotSupportedException)
        {
            throw new IOException(
                isPkcs12 ? $"'{CertificateFile}' is neither PEM nor PKCS#12, or its password is wrong or missing."
                : key is null ? $"'{CertificateFile}' holds no usable private key, and no key file is set."
                : $"'{KeyFile}' is not the PEM private key of the first certificate in '{CertificateFile}', or its password is wrong or missing.",
                error);
        }
    }

    private X509Certificate2 AddKey(X509Certificate2 certificate, string key, string? password)
    {
        var pair = key.Contains(PemStart + "ENCRYPTED", StringComparison.Ordinal)
            ? X509Certificate2.CreateFromEncryptedPem(certificate.ExportCertificatePem(), key, password)
            : X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);

        // TLS on Windows cannot use an ephemeral key.
        return OperatingSystem.IsWindows()
            ? X509CertificateLoader.LoadPkcs12(pair.Export(X509ContentType.Pkcs12), null, KeyStorage)
            : pair;
    }
}
