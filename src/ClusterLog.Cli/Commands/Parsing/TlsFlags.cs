using System.CommandLine;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>The global TLS options. Each has a variable: --tls-ca is CLUSTERLOG_TLS_CA.</summary>
internal static class TlsFlags
{
    private static readonly Option<bool> Enabled = new("--tls")
    {
        Description = "Use TLS, trusting the system's CAs unless --tls-ca is given. Default: CLUSTERLOG_TLS",
    };

    private static readonly Option<string?> Ca = FileOption("--tls-ca", "Use TLS and trust these CAs");
    private static readonly Option<string?> Certificate = FileOption("--tls-cert", "Client certificate, PEM or PKCS#12");
    private static readonly Option<string?> Key = FileOption("--tls-key", "PEM private key of --tls-cert");
    private static readonly Option<string?> Password = FileOption("--tls-password-file", "Password of the key or PKCS#12 file");

    public static IReadOnlyList<Option> All { get; } = [Enabled, Ca, Certificate, Key, Password];

    /// <summary>Each option, else its variable.</summary>
    public static TlsOptions Read(ParseResult parse, Func<string, string?> variable)
    {
        var tls = new TlsOptions
        {
            Enabled = parse.GetResult(Enabled) is { Implicit: false } ? parse.GetValue(Enabled) : ParseSwitch(variable(VariableOf(Enabled.Name))),
            CaFile = PathOf(Ca),
            CertificateFile = PathOf(Certificate),
            KeyFile = PathOf(Key),
            PasswordFile = PathOf(Password),
        };
        return tls.CertificateFile is null && (tls.KeyFile ?? tls.PasswordFile) is not null
            ? throw new UsageException("--tls-key and --tls-password-file need --tls-cert.")
            : tls;

        // An unset shell variable in `--tls-ca "$CA"` must not turn TLS off.
        string? PathOf(Option<string?> option) => parse.GetValue(option) is "" ? throw new UsageException($"{option.Name} needs a file.")
            : (parse.GetValue(option) ?? variable(VariableOf(option.Name))) is { Length: > 0 } path ? HomePath.Expand(path)
            : null;
    }

    private static bool ParseSwitch(string? text) => text?.Trim().ToLowerInvariant() switch
    {
        "true" or "1" or "yes" or "on" => true,
        null or "" or "false" or "0" or "no" or "off" => false,
        _ => throw new UsageException(
            $"CLUSTERLOG_TLS must be true or false; found '{PrintableText.Shorten(text)}'."),
    };

    private static string VariableOf(string option) => "CLUSTERLOG_" + option[2..].Replace('-', '_').ToUpperInvariant();

    private static Option<string?> FileOption(string name, string description) =>
        new(name) { Description = $"{description}. Default: {VariableOf(name)}", HelpName = "FILE" };
}
