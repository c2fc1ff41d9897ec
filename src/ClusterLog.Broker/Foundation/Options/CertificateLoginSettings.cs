namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Which client certificates log in, where, and as which user.</summary>
internal sealed class CertificateLoginSettings
{
    /// <summary>False turns certificate login off on every listener.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>Whether the AMQP port asks for a certificate and offers the mechanism EXTERNAL.</summary>
    public bool Amqp { get; set; }

    /// <summary>Whether the HTTP port asks for a certificate. Browsers may then prompt for one.</summary>
    public bool Http { get; set; }

    /// <summary>Whether the schema registry's port asks for a certificate.</summary>
    public bool SchemaRegistry { get; set; }

    /// <summary>Whether the Redis port asks for a certificate.</summary>
    public bool Redis { get; set; }

    /// <summary>If set, only certificates that one of these CAs issued directly log in.</summary>
    public string IssuersFile { get; set; } = string.Empty;

    public CertificateField UserFrom { get; set; }

    /// <summary>Rewrites the name; see <see cref="UserNameRules"/>.</summary>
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
