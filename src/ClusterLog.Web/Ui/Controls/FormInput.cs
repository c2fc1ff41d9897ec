using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Client.Consuming;

namespace ClusterLog.Web.Ui.Controls;

/// <summary>Parses form fields. Invalid text throws a <see cref="FormatException"/> that names the field.</summary>
internal static class FormInput
{
    public static int? Number(string label, string? text) => string.IsNullOrWhiteSpace(text) ? null
        : int.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new FormatException($"{label} must be a whole number, 0 or more.");

    public static StartPosition Position(string label, string text, TimeProvider time) =>
        StartPositionParser.TryParse(text, time.GetUtcNow(), out var position)
            ? position
            : throw new FormatException($"{label} must be {StartPositionParser.Expected}.");
}
