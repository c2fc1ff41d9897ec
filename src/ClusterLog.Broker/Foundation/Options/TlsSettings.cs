namespace ClusterLog.Broker.Foundation.Options;

/// <summary>TLS on this broker's listeners, which share one certificate. Off by default.</summary>
internal sealed class TlsSettings
{
    /// <summary>The name that `clusterlog-server certs` adds to broker certificates. No public CA issues names in this domain.</summary>
    public const string DefaultPeerName = "broker.clusterlog.invalid";

    public TlsMode ClientMode { get; set; }

    public TlsMode PeerMode { get; set; }

    public TlsMode HttpMode { get; set; }

    /// <summary>The certificate and its intermediates, as PEM or PKCS#12.</summary>
    public string CertificateFile { get; set; } = string.Empty;

    /// <summary>The PEM private key, unless it is in <see cref="CertificateFile"/>.</summary>
    public string KeyFile { get; set; } = string.Empty;

    /// <summary>Holds the password of the key or PKCS#12 file.</summary>
    public string PasswordFile { get; set; } = string.Empty;

    /// <summary>The trusted root or intermediate CAs, for each purpose that has no file of its own.</summary>
    public string CaFile { get; set; } = string.Empty;

    /// <summary>The CAs of client certificates.</summary>
    public string ClientCaFile { get; set; } = string.Empty;

    /// <summary>The CAs of the certificates on the peer port.</summary>
    public string PeerCaFile { get; set; } = string.Empty;

    /// <summary>The CAs with which the clients inside this broker verify the brokers' client ports.</summary>
    public string ServerCaFile { get; set; } = string.Empty;

    public CertificateLoginSettings Login { get; } = new();

    /// <summary>Comma-separated subject alternative names or <c>*.domain</c> patterns. A broker's certificate has one of them.</summary>
    public string PeerNames { get; set; } = DefaultPeerName;

    /// <summary>How often the files are checked for changes, 10 ms to 1 day; default 10 s.</summary>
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
        OptionRule.Time("Tls.ReloadInterval", o => o.Tls.ReloadInterval, TimeSpan.FromMilliseconds(10), TimeSpan.FromDays(1)),
    ];
}
