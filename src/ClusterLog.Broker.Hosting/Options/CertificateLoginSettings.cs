using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>Which client certificates log in, where, and as which user.</summary>
internal sealed class CertificateLoginSettings
{
    [Setting("Whether client certificates log in. If false, no client is asked for one.")]
    public bool Enabled { get; set; } = true;

    [Setting("Whether the AMQP port asks for a client certificate and offers EXTERNAL.")]
    public bool Amqp { get; set; }

    /// <summary>Browsers may then prompt for a certificate.</summary>
    [Setting("Whether the HTTP port asks for a client certificate, for the HTTP API.")]
    public bool Http { get; set; }

    [Setting("Whether the schema registry's port asks for a client certificate.")]
    public bool SchemaRegistry { get; set; }

    [Setting("Whether the Redis port asks for a client certificate.")]
    public bool Redis { get; set; }

    [Setting("If set, only certificates that one of these CAs issued directly log in.", Text = TextRewrite.File)]
    public string IssuersFile { get; set; } = string.Empty;

    [Setting("The part of a client certificate that names its user.")]
    public CertificateField UserFrom { get; set; }

    [Setting("Rewrites that name, like Kafka's ssl.principal.mapping.rules.")]
    public string UserRules { get; set; } = UserNameRules.Default;

    internal static IEnumerable<OptionRule> Rules() =>
    [
        new(
            "Tls.Login.Amqp",
            _ => "true",
            _ => "false, unless Tls.ClientMode, Authentication.Mode and a client CA are set",
            o => !o.Tls.Login.Amqp || CanLogIn(o, o.Tls.ClientMode)),
        new(
            "Tls.Login.Http",
            _ => "true",
            _ => "false, unless Tls.HttpMode, Authentication.Mode and a client CA are set",
            o => !o.Tls.Login.Http || CanLogIn(o, o.Tls.HttpMode)),
        new(
            "Tls.Login.SchemaRegistry",
            _ => "true",
            _ => "false, unless Tls.ClientMode, Authentication.Mode and a client CA are set",
            o => !o.Tls.Login.SchemaRegistry || CanLogIn(o, o.Tls.ClientMode)),
        new(
            "Tls.Login.Redis",
            _ => "true",
            _ => "false, unless Tls.ClientMode, Authentication.Mode and a client CA are set",
            o => !o.Tls.Login.Redis || CanLogIn(o, o.Tls.ClientMode)),
        new(
            "Tls.Login.IssuersFile",
            o => $"\"{o.Tls.Login.IssuersFile}\"",
            _ => "nothing, unless Tls.ClientCaFile or Tls.CaFile is set",
            o => o.Tls.Login.IssuersFile.Length == 0 || o.Tls.HasClientCa),
        new(
            "Tls.Login.UserRules",
            o => $"\"{o.Tls.Login.UserRules}\" ({UserNameRules.FindError(o.Tls.Login.UserRules)})",
            _ => UserNameRules.Form,
            o => UserNameRules.FindError(o.Tls.Login.UserRules) is null),
    ];

    private static bool CanLogIn(BrokerOptions options, TlsMode mode) =>
        mode != TlsMode.Off && options.Tls.HasClientCa && options.Authentication.Mode != AuthenticationMode.Off;
}
