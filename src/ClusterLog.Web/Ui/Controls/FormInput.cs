using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Client.Consuming;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Parses form fields. Invalid text throws a <see cref="FormatException"/> that names the field.</summary>
internal static class FormInput
{
    public static int? Number(string label, string? text) => string.IsNullOrWhiteSpace(text) ? null
        : int.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new FormatException($"{label} must be a whole number, 0 or more.");

    public static long? Size(string label, string? text) => string.IsNullOrWhiteSpace(text) ? null
        : SizeParser.TryParse(text, out var bytes) ? bytes
        : throw new FormatException($"{label} must be {SizeParser.Expected}.");

    public static TimeSpan? Duration(string label, string? text) => string.IsNullOrWhiteSpace(text) ? null
        : DurationParser.TryParse(text.Trim(), out var duration) ? duration
        : throw new FormatException($"{label} must be {DurationParser.Expected}.");

    /// <summary>Reads one <c>name=value</c> per line.</summary>
    public static Dictionary<string, string> Settings(string label, string text)
    {
        const StringSplitOptions Trim = StringSplitOptions.TrimEntries;
        var settings = new Dictionary<string, string>();
        foreach (var line in text.Split('\n', Trim | StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Split('=', 2, Trim) is not [{ Length: > 0 } name, var value] || !settings.TryAdd(name, value))
            {
                throw new FormatException(
                    $"{label} must have one name=value per line, each name once; "
                    + $"found '{PrintableText.Shorten(line)}'.");
            }
        }

        return settings;
    }

    public static StartPosition Position(string label, string text, TimeProvider time) =>
        StartPositionParser.TryParse(text, time.GetUtcNow(), out var position)
            ? position
            : throw new FormatException($"{label} must be {StartPositionParser.Expected}.");
}
