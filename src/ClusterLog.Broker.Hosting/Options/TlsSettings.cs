using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>TLS on this broker's listeners, which share one certificate. Off by default.</summary>
internal sealed class TlsSettings
{
    /// <summary>The name that `clusterlog-server certs` adds to broker certificates. No public CA issues names in this domain.</summary>
    public const string DefaultPeerName = "broker.clusterlog.invalid";

    [Setting("TLS on the client port. Optional also accepts plaintext.")]
    public TlsMode ClientMode { get; set; }

    [Setting("Mutual TLS between brokers. Optional also accepts and falls back to plaintext.")]
    public TlsMode PeerMode { get; set; }

    [Setting("TLS on the HTTP port. Optional also accepts plaintext.")]
    public TlsMode HttpMode { get; set; }

    [Setting("The broker's certificate and intermediates, as PEM or PKCS#12.", Text = TextRewrite.File)]
    public string CertificateFile { get; set; } = string.Empty;

    [Setting("The PEM private key, unless it is in the certificate file.", Text = TextRewrite.File)]
    public string KeyFile { get; set; } = string.Empty;

    [Setting("Holds the password of the key or PKCS#12 file.", Text = TextRewrite.File)]
    public string PasswordFile { get; set; } = string.Empty;

    [Setting("Trusted root or intermediate CAs. The default of the next three settings.", Text = TextRewrite.File)]
    public string CaFile { get; set; } = string.Empty;

    [Setting("CAs of client certificates.", Text = TextRewrite.File)]
    public string ClientCaFile { get; set; } = string.Empty;

    [Setting("CAs of the certificates on the peer port.", Text = TextRewrite.File)]
    public string PeerCaFile { get; set; } = string.Empty;

    [Setting("CAs with which gateways, push, redrive and backups verify the brokers' client ports.",
        Text = TextRewrite.File)]
    public string ServerCaFile { get; set; } = string.Empty;

    public CertificateLoginSettings Login { get; } = new();

    [Setting("Comma-separated subject alternative names, or wildcard domains, that only brokers' certificates have.")]
    public string PeerNames { get; set; } = DefaultPeerName;

    [Setting("How often the TLS files are checked for changes.", Min = "10 ms", Max = "24 h")]
    public TimeSpan ReloadInterval { get; set; } = TimeSpan.FromSeconds(10);

    internal bool IsEnabled => ClientMode != TlsMode.Off || PeerMode != TlsMode.Off || HttpMode != TlsMode.Off;

    internal bool HasClientCa => ClientCaFile.Length > 0 || CaFile.Length > 0;

    internal static IEnumerable<OptionRule> Rules() =>
    [
        new(
            "Tls.CertificateFile",
            _ => "nothing",
            _ => "a file, if any listener uses TLS",
            o => !o.Tls.IsEnabled || o.Tls.CertificateFile.Length > 0)
        {
            Note = _ => "TLS is on, so set it to the broker's certificate",
        },
        new(
            "Tls.CaFile",
            _ => "nothing",
            _ => "a file, if peers use TLS and Tls.PeerCaFile is not set",
            o => o.Tls.PeerMode == TlsMode.Off || o.Tls.CaFile.Length > 0 || o.Tls.PeerCaFile.Length > 0),
        .. CertificateLoginSettings.Rules(),
    ];
}
