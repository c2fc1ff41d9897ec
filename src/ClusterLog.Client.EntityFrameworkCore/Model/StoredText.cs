using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.EntityFrameworkCore.Model;

internal static class StoredText
{
    /// <summary>
    /// Makes any text fit a column. Databases refuse control characters such as NUL, and lone surrogates.
    /// </summary>
    public static string Of(string text, int lengthMax)
    {
        var escaped = PrintableText.Escape(text);
        return escaped.Length <= lengthMax
            ? escaped
            : escaped[..(char.IsHighSurrogate(escaped[lengthMax - 1]) ? lengthMax - 1 : lengthMax)];
    }
}
