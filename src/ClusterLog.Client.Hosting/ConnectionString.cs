using System.Data.Common;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Hosting;

/// <summary>
/// Reads a connection string. Errors quote no part of it, not even an unknown key: that may be the rest of a password
/// with an unquoted semicolon.
/// </summary>
internal static class ConnectionString
{
    private const int LengthMax = 16 * 1024;
    private const string Quoting = "Put a value that contains a semicolon in quotes.";

    private static readonly (string Name, Action<ClusterLogClientOptions, string> Set)[] Keys =
    [
        ("Bootstrap", static (to, value) => to.Bootstrap = ReadBootstrap(value)),
        ("Tls", static (to, value) => to.Tls.Enabled = ReadTls(value)),
        ("TlsCaFile", static (to, value) => to.Tls.CaFile = value),
        ("TlsCertificateFile", static (to, value) => to.Tls.CertificateFile = value),
        ("TlsKeyFile", static (to, value) => to.Tls.KeyFile = value),
        ("TlsPasswordFile", static (to, value) => to.Tls.PasswordFile = value),
        ("User", static (to, value) => to.Credentials = to.Credentials with { User = value }),
        ("Password", static (to, value) => to.Credentials = to.Credentials with { Password = value }),
        ("PasswordFile", static (to, value) => to.Credentials = to.Credentials with { PasswordFile = value }),
        ("Mechanism", static (to, value) => to.Credentials = to.Credentials with { Mechanism = ReadMechanism(value) }),
        ("TokenFile", static (to, value) => to.Credentials = to.Credentials with { TokenFile = value }),
    ];

    /// <summary>Overwrites the options that the text names.</summary>
    /// <exception cref="FormatException">The text is malformed.</exception>
    public static void Apply(string text, ClusterLogClientOptions options)
    {
        var pairs = Split(text);
        if (Keys.Count(key => pairs.ContainsKey(key.Name)) != pairs.Count)
        {
            var known = string.Join(", ", Keys.Select(static key => key.Name));
            throw new FormatException($"It has an unknown key. The keys are {known}. {Quoting}");
        }

        foreach (var (name, set) in Keys.Where(key => pairs.ContainsKey(key.Name)))
        {
            set(options, (string)pairs[name]);
        }

        if (pairs.ContainsKey("Tls") && !options.Tls.Enabled && options.Tls.ToFiles() is not null)
        {
            throw new FormatException("Tls=false contradicts a CA or certificate file, which turns TLS on.");
        }
    }

    private static DbConnectionStringBuilder Split(string text)
    {
        if (text.Length > LengthMax)
        {
            throw new FormatException($"It is longer than {LengthMax} characters.");
        }

        var first = text.Split(';', 2)[0];
        var startsWithAddresses = !string.IsNullOrWhiteSpace(first) && !first.Contains('=');
        var pairs = startsWithAddresses ? $"Bootstrap={text}" : text;
        try
        {
            return new DbConnectionStringBuilder { ConnectionString = pairs };
        }
        catch (ArgumentException)
        {
            // Not passed on as the inner exception, whose message may quote a key.
            throw new FormatException($"Expected host:port, or key=value pairs separated by semicolons. {Quoting}");
        }
    }

    private static string[] ReadBootstrap(string value)
    {
        var addresses = value.Split(',', StringSplitOptions.TrimEntries);
        var invalid = Array.FindIndex(addresses, static address => !IsAddress(address));
        return invalid < 0
            ? addresses
            : throw new FormatException($"Bootstrap address {invalid + 1} is not host:port, such as 127.0.0.1:9400.");
    }

    // Stricter than the client, whose connection errors would print user:password@host as a host name.
    private static bool IsAddress(string address) =>
        AddressParser.TryParse(address, out var host, out var port)
        && port != 0
        && Uri.CheckHostName(host) != UriHostNameType.Unknown;

    private static bool ReadTls(string value) =>
        bool.TryParse(value, out var isOn) ? isOn : throw new FormatException("Tls must be true or false.");

    private static ScramMechanism ReadMechanism(string value) => value.ToUpperInvariant() switch
    {
        "SHA256" or "SCRAM-SHA-256" => ScramMechanism.Sha256,
        "SHA512" or "SCRAM-SHA-512" => ScramMechanism.Sha512,
        _ => throw new FormatException("Mechanism must be Sha256 or Sha512."),
    };
}
