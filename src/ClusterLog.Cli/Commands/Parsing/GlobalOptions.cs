using System.CommandLine;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>The options that every command has.</summary>
internal static class GlobalOptions
{
    /// <summary>The variable that replaces the default of --bootstrap.</summary>
    public const string BootstrapVariable = "CLUSTERLOG_BOOTSTRAP";

    /// <summary>Where a `dev` cluster's first broker listens.</summary>
    public const string DefaultBootstrap = "127.0.0.1:9400";

    /// <summary>Brokers to begin with.</summary>
    public static Option<string[]?> Bootstrap { get; } = new("--bootstrap", "-b")
    {
        Description =
            $"Comma-separated broker addresses. Default: {BootstrapVariable}, else {DefaultBootstrap}",
        HelpName = "HOST:PORT,...",
        Recursive = true,
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result =>
            Options.Read<string[]?>(result, "a comma-separated list of HOST:PORT", TryParseBootstrap),
    };

    /// <summary>A saved connection.</summary>
    public static Option<string?> Profile { get; } = new("--profile")
    {
        Description = "Use this saved connection instead of environment variables. Default: CLUSTERLOG_PROFILE",
        HelpName = "NAME",
    };

    /// <summary>For people or for programs.</summary>
    public static Option<OutputFormat> Output { get; } =
        Options.Choice("--output", "Output format", OutputFormat.Text, "-o");

    /// <summary>The bound on each request.</summary>
    public static Option<TimeSpan?> Timeout { get; } =
        Options.Duration("--timeout", "Timeout of each request, including retries. Default: 30s");

    /// <summary>Log lines of the client library.</summary>
    public static Option<bool> Verbose { get; } = new("--verbose", "-v")
    {
        Description = "Print client logs and stack traces to standard error",
        Recursive = true,
    };

    /// <summary>All of them, in the order of the help.</summary>
    public static IReadOnlyList<Option> All { get; } = MakeRecursive([Bootstrap, Profile, Output, Timeout, Verbose, .. TlsFlags.All, .. LoginFlags.All]);

    /// <summary>The option, else the variable, else the default.</summary>
    public static IReadOnlyList<string> BootstrapOf(ParseResult parse, Func<string, string?> variable)
    {
        if (parse.GetValue(Bootstrap) is { Length: > 0 } addresses)
        {
            return addresses;
        }

        var text = variable(BootstrapVariable);
        if (string.IsNullOrWhiteSpace(text))
        {
            return [DefaultBootstrap];
        }

        return TryParseBootstrap(text, out var fromVariable)
            ? fromVariable!
            : throw new UsageException(
                $"{BootstrapVariable} must be a comma-separated list of HOST:PORT; "
                + $"found '{PrintableText.Shorten(text)}'.");
    }

    /// <summary>Reads a comma-separated list of addresses.</summary>
    public static bool TryParseBootstrap(string text, out string[]? addresses)
    {
        addresses = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return addresses.Length > 0 && addresses.All(IsAddress);
    }

    private static bool IsAddress(string address) => AddressParser.TryParse(address, out _, out var port) && port > 0;

    private static Option[] MakeRecursive(Option[] options)
    {
        Array.ForEach(options, option => option.Recursive = true);
        return options;
    }
}
