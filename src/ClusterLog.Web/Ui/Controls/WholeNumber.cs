namespace ClusterLog.Web.Ui.Controls;

internal static class WholeNumber
{
    /// <summary>Null for an empty field.</summary>
    public static int? Parse(string label, string? text) => string.IsNullOrWhiteSpace(text) ? null
        : int.TryParse(text, out var number) && number >= 0 ? number
        : throw new FormatException($"{label} must be a whole number, 0 or more.");
}
