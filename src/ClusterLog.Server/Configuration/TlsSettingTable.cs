using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Configuration;

/// <summary>The settings under <c>Tls</c>.</summary>
internal static class TlsSettingTable
{
    public static IEnumerable<Setting> All() =>
    [
        Setting.Choice("Tls.ClientMode", null, "TLS on the client port. Optional also accepts plaintext.",
            o => o.Broker.Tls.ClientMode, (o, v) => o.Broker.Tls.ClientMode = v),
        Setting.Choice("Tls.PeerMode", null, "Mutual TLS between brokers. Optional also accepts and falls back to plaintext.",
            o => o.Broker.Tls.PeerMode, (o, v) => o.Broker.Tls.PeerMode = v),
        Setting.Choice("Tls.HttpMode", null, "TLS on the HTTP port. Optional also accepts plaintext.",
            o => o.Broker.Tls.HttpMode, (o, v) => o.Broker.Tls.HttpMode = v),
        File("Tls.CertificateFile", "The broker's certificate and intermediates, as PEM or PKCS#12.",
            o => o.Tls.CertificateFile, (o, v) => o.Tls.CertificateFile = v),
        File("Tls.KeyFile", "The PEM private key, unless it is in the certificate file.", o => o.Tls.KeyFile, (o, v) => o.Tls.KeyFile = v),
        File("Tls.PasswordFile", "Holds the password of the key or PKCS#12 file.", o => o.Tls.PasswordFile, (o, v) => o.Tls.PasswordFile = v),
        File("Tls.CaFile", "Root CAs of peer and client certificates.", o => o.Tls.CaFile, (o, v) => o.Tls.CaFile = v),
        Setting.Text("Tls.PeerNames", null, "Comma-separated subject alternative names, or wildcard domains, that only brokers' certificates have.",
            o => o.Tls.PeerNames, (o, v) => o.Tls.PeerNames = v),
        Setting.Time("Tls.ReloadInterval", null, "How often the TLS files are checked for changes.",
            o => o.Tls.ReloadInterval, (o, v) => o.Tls.ReloadInterval = v),
    ];

    private static Setting File(string path, string description, Func<BrokerOptions, string> get, Action<BrokerOptions, string> set) =>
        Setting.Text(path, null, description, get, set).Normalized(HomePath.Expand) with { Form = "a file" };
}
