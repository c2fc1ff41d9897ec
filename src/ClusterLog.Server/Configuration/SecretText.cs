using System.Text.RegularExpressions;

namespace ClusterLog.Server.Configuration;

/// <summary>Masks secrets in configuration text that is echoed to the operator.</summary>
internal static partial class SecretText
{
    public static string Mask(string text) => Secrets().Replace(text, "***");

    // A URL's credentials; a value attached to a secret's name; the rest of the file, which the JSON parser quotes after a bad literal.
    [GeneratedRegex(
        """(?<=://)[^/\s]+(?=@)|(?<=(token|password|secret)[=:])[^\s"]+|(?<=').*(?=' is an invalid JSON literal)""",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.CultureInvariant)]
    private static partial Regex Secrets();
}
