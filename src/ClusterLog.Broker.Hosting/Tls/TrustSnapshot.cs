using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>The content of all of a broker's TLS files, which is replaced as a whole.</summary>
internal sealed class TrustSnapshot
{
    private readonly TlsSnapshot[] _files;

    private TrustSnapshot(TlsSnapshot[] files)
    {
        _files = files;
        Own = CompleteChain(files[0]);
        Clients = Select("Tls.ClientCaFile", files[1]);
        Peers = Select("Tls.PeerCaFile", files[2]);
        LoginIssuers = files[4].Authorities;
        var servers = Select("Tls.ServerCaFile", files[3]);
        HasServerCa = files[3].Authorities is not null;
        Servers = HasServerCa ? [servers] : InferServers(servers);
    }

    /// <summary>The broker's certificate, and the CAs of Tls.CaFile.</summary>
    public TlsSnapshot Own { get; }

    public X509Certificate2 Certificate => Own.Identity!.TargetCertificate;

    public TrustedCas Clients { get; }

    public TrustedCas Peers { get; }

    /// <summary>For the client ports of brokers. A certificate needs to be trusted by one of them.</summary>
    public IReadOnlyList<TrustedCas> Servers { get; }

    /// <summary>Whether Tls.ServerCaFile is set.</summary>
    public bool HasServerCa { get; }

    /// <summary>Null if logins are not limited to issuers.</summary>
    public X509Certificate2Collection? LoginIssuers { get; }

    /// <summary>The CAs of all files.</summary>
    public IEnumerable<X509Certificate2> Authorities => _files.SelectMany(static file => file.Authorities ?? []);

    /// <summary>Reads the files. Returns <paramref name="previous"/> if their content is unchanged.</summary>
    /// <exception cref="IOException">A file is unreadable or invalid.</exception>
    public static TrustSnapshot Load(TlsSettings settings, TrustSnapshot? previous)
    {
        TlsFiles[] paths =
        [
            new(settings.CaFile, settings.CertificateFile, settings.KeyFile, settings.PasswordFile),
            new(settings.ClientCaFile, null, null, null),
            new(settings.PeerCaFile, null, null, null),
            new(settings.ServerCaFile, null, null, null),
            new(settings.Login.IssuersFile, null, null, null),
        ];
        var files = paths.Select((path, index) => path.Load(previous?._files[index])).ToArray();
        return previous is not null && files.SequenceEqual(previous._files) ? previous : new(files);
    }

    /// <summary>Why <see cref="Servers"/> would reject a certificate like this broker's, or null.</summary>
    public string? CheckOwnAsServer() =>
        Servers.Any(TrustsOwn) ? null : Servers[0].VerifyOwn(TlsSnapshot.ServerUsage).Rejection;

    private static bool TrustsOwn(TrustedCas cas) => cas.VerifyOwn(TlsSnapshot.ServerUsage).Rejection is null;

    private TrustedCas Select(string setting, TlsSnapshot file) =>
        file.Authorities is null
            ? new(TrustedCas.DefaultSetting, Own)
            : new(setting, Own with { Authorities = file.Authorities });

    // Clients that trust only the root need the intermediates, which may be in a CA file only.
    private TlsSnapshot CompleteChain(TlsSnapshot own) => own.Identity!.IntermediateCertificates.Count > 0
        ? own
        : own with
        {
            Identity = SslStreamCertificateContext.Create(
                own.Identity.TargetCertificate, [.. Authorities], offline: true),
        };

    // Tls.CaFile may hold only the CA of clients. The other brokers' certificates come from where this one's does.
    private TrustedCas[] InferServers(TrustedCas configured)
    {
        X509Certificate2Collection ownIssuer = [.. Own.Identity!.IntermediateCertificates.Take(1)];
        TrustedCas[] candidates =
        [
            configured,
            Peers,
            new("the system's CAs", Own with { Authorities = null }),
            new("Tls.CertificateFile", Own with { Authorities = ownIssuer }),
        ];
        return candidates.FirstOrDefault(TrustsOwn) is { } found && found != configured
            ? [found, configured]
            : [configured];
    }
}
