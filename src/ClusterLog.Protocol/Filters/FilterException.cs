using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Filters;

/// <summary>
/// A filter, or a list of routing patterns, cannot be read. The message names the setting, the place, what was expected and what
/// was found.
/// </summary>
internal sealed class FilterException(string message) : FormatException(message)
{
    /// <summary>Of a place in the text.</summary>
    /// <param name="setting">The setting that has the text.</param>
    /// <param name="at">The index of the character; people count from 1.</param>
    /// <param name="expected">In words.</param>
    /// <param name="found">In words.</param>
    public static FilterException At(string setting, int at, string expected, string found) =>
        new($"{setting} must have {expected} at character {at + 1}; found {PrintableText.Shorten(found)}");
}
