using System.Text.RegularExpressions;

namespace ClusterLog.Server.Configuration;

/// <summary>Masks secrets in configuration text that is echoed to the operator.</summary>
internal static partial class SecretText
{
    public static string Mask(string text) => Secrets().Replace(text, "***");

    // A URL's credentials, or a value attached to a secret's name.
    [GeneratedRegex(
        """(?<=://)[^/\s]+(?=@)|(?<=(token|password|secret)[=:])[^\s"]+""",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Secrets();
}
