using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterLog.Server.Configuration;

/// <summary>
/// Parses integers as documents and templating tools write them: 10000, 10,000, 10000.0 and 1e+04. "10.000" is rejected
/// because the point is a thousands separator in many locales.
/// </summary>
internal static partial class WholeNumber
{
    public static bool TryParse(string text, out int number) =>
        int.TryParse(text.Trim(), NumberStyles.Float | NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out number)
        && Unambiguous().IsMatch(text.Trim());

    [GeneratedRegex(@"^[-+]?([0-9]+(\.0)?|[1-9][0-9]{0,2}(,[0-9]{3})+|[0-9](\.[0-9]+)?[eE]\+?[0-9]+)$")]
    private static partial Regex Unambiguous();
}
