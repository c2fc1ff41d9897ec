using System.Text;
using System.Text.RegularExpressions;
using ClusterLog.Client;

namespace ClusterLog.Web.Records;

/// <summary>Records as CSV for spreadsheets.</summary>
internal static partial class RecordCsv
{
    /// <summary>Without the byte order mark, Excel would not read UTF-8.</summary>
    public const string Header = "\uFEFFpartition,offset,timestamp,key,value,headers\r\n";

    public static string Row(ConsumedRecord record)
    {
        var headers = string.Join('\n', record.Headers.Select(static one => $"{one.Name}={TextOf(one.Value)}"));
        return $"{record.Partition.Partition},{record.Offset},{record.Timestamp.UtcDateTime:O},"
            + $"{Cell(TextOf(record.Key))},{Cell(TextOf(record.Value))},{Cell(headers)}\r\n";
    }

    private static string TextOf(ReadOnlyMemory<byte>? payload)
    {
        var bytes = payload.GetValueOrDefault().Span;
        return PayloadView.IsText(bytes) ? Encoding.UTF8.GetString(bytes) : $"base64:{Convert.ToBase64String(bytes)}";
    }

    /// <summary>An apostrophe keeps a spreadsheet from running a formula, or from rounding a long number.</summary>
    private static string Cell(string text)
    {
        var isPlain = text.Length == 0 || char.IsLetter(text[0]) || text[0] is '{' or '[';
        var escaped = FormulaAfterSeparator().Replace(text, "'").Replace("\"", "\"\"", StringComparison.Ordinal);
        return isPlain ? $"\"{escaped}\"" : $"\"'{escaped}\"";
    }

    // Where the list separator is a semicolon, Excel ignores our quotes, and starts cells within ours.
    [GeneratedRegex("""(?<=[;\t\r\n])(?=[ "]*[=+@-])""")]
    private static partial Regex FormulaAfterSeparator();
}
