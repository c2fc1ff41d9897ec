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
        File("Tls.CaFile", "Trusted root or intermediate CAs. The default of the next three settings.",
            o => o.Tls.CaFile, (o, v) => o.Tls.CaFile = v),
        File("Tls.ClientCaFile", "CAs of client certificates.",
            o => o.Tls.ClientCaFile, (o, v) => o.Tls.ClientCaFile = v),
        File("Tls.PeerCaFile", "CAs of the certificates on the peer port.",
            o => o.Tls.PeerCaFile, (o, v) => o.Tls.PeerCaFile = v),
        File("Tls.ServerCaFile", "CAs with which gateways, push, redrive and backups verify the brokers' client ports.",
            o => o.Tls.ServerCaFile, (o, v) => o.Tls.ServerCaFile = v),
        File("Push.CaFile", "CAs of HTTPS push destinations, instead of those of the operating system.",
            o => o.Push.CaFile, (o, v) => o.Push.CaFile = v),
        Setting.Text("Tls.PeerNames", null, "Comma-separated subject alternative names, or wildcard domains, that only brokers' certificates have.",
            o => o.Tls.PeerNames, (o, v) => o.Tls.PeerNames = v),
        Setting.Time("Tls.ReloadInterval", null, "How often the TLS files are checked for changes.",
            o => o.Tls.ReloadInterval, (o, v) => o.Tls.ReloadInterval = v),
        Setting.Flag("Tls.Login.Enabled", "Whether client certificates log in. If false, no client is asked for one.",
            o => o.Tls.Login.Enabled, (o, v) => o.Tls.Login.Enabled = v),
        Setting.Flag("Tls.Login.Amqp", "Whether the AMQP port asks for a client certificate and offers EXTERNAL.",
            o => o.Tls.Login.Amqp, (o, v) => o.Tls.Login.Amqp = v),
        Setting.Flag("Tls.Login.Http", "Whether the HTTP port asks for a client certificate, for the HTTP API.",
            o => o.Tls.Login.Http, (o, v) => o.Tls.Login.Http = v),
        Setting.Flag("Tls.Login.SchemaRegistry", "Whether the schema registry's port asks for a client certificate.",
            o => o.Tls.Login.SchemaRegistry, (o, v) => o.Tls.Login.SchemaRegistry = v),
        Setting.Flag("Tls.Login.Redis", "Whether the Redis port asks for a client certificate.",
            o => o.Tls.Login.Redis, (o, v) => o.Tls.Login.Redis = v),
        File("Tls.Login.IssuersFile", "If set, only certificates that one of these CAs issued directly log in.",
            o => o.Tls.Login.IssuersFile, (o, v) => o.Tls.Login.IssuersFile = v),
        Setting.Choice("Tls.Login.UserFrom", null, "The part of a client certificate that names its user.",
            o => o.Broker.Tls.Login.UserFrom, (o, v) => o.Broker.Tls.Login.UserFrom = v),
        Setting.Text("Tls.Login.UserRules", null, "Rewrites that name, like Kafka's ssl.principal.mapping.rules.",
            o => o.Tls.Login.UserRules, (o, v) => o.Tls.Login.UserRules = v),
    ];

    private static Setting File(string path, string description, Func<BrokerOptions, string> get, Action<BrokerOptions, string> set) =>
        Setting.Text(path, null, description, get, set).Normalized(HomePath.Expand) with { Form = "a file" };
}
