using System.Text.RegularExpressions;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Configuration;

/// <summary>Finds environment variables that are ignored but look like a setting, such as CLUSTERLOG_DATA_DIR.</summary>
internal static partial class MisspelledVariables
{
    private const string Product = "CLUSTERLOG";

    /// <summary>Returns a warning for each. Values are left out because they may be secrets.</summary>
    public static IEnumerable<string> Warnings(IEnumerable<string> names) =>
        from name in names.Order(StringComparer.Ordinal)
        let letters = Letters(name)
        where letters.StartsWith(Product, StringComparison.Ordinal)
            && !name.StartsWith(SettingTable.VariablePrefix, StringComparison.OrdinalIgnoreCase)
            && !KubernetesServiceLink().IsMatch(name)
            && name is not ("CLUSTERLOG_PASSWORD_FILE" or "CLUSTERLOG_TLS_PASSWORD_FILE") // The CLI reads these.
        let setting = Intended(letters[Product.Length..])
        where setting is not null
        select $"the variable {name} is ignored; did you mean {setting.Variable}?";

    private static Setting? Intended(string letters)
    {
        var spellings = SettingTable.All
            .SelectMany(setting => new[] { setting.Path, setting.Option }.OfType<string>(), (setting, name) => (setting, name))
            .ToLookup(pair => Letters(pair.name), pair => pair.setting);

        // Only close matches count: the CLI and users' scripts have variables with the same prefix.
        var nearest = NearestText.Find(letters, spellings.Select(group => group.Key), charactersPerEdit: 4);
        return nearest is null ? null : spellings[nearest].First();
    }

    private static string Letters(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();

    [GeneratedRegex("_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_[0-9]+_.+)?)$")]
    private static partial Regex KubernetesServiceLink();
}
