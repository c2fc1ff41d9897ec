using System.Text;
using System.Text.Unicode;
using ClusterLog.Client;

namespace ClusterLog.Cli.Records;

/// <summary>A record's type name, which is in the header <see cref="MessageTypes.Header"/>.</summary>
internal static class TypeHeader
{
    /// <summary>The name in the last such header. Null if there is none, or its value is empty or not UTF-8.</summary>
    public static string? Read(IReadOnlyList<RecordHeader> headers)
    {
        for (var i = headers.Count - 1; i >= 0; i--)
        {
            if (headers[i].Name == MessageTypes.Header)
            {
                var name = headers[i].Value.GetValueOrDefault().Span;
                return !name.IsEmpty && Utf8.IsValid(name) ? Encoding.UTF8.GetString(name) : null;
            }
        }

        return null;
    }

    /// <summary>Whether the header is present, whatever its value.</summary>
    public static bool IsIn(IReadOnlyList<RecordHeader>? headers) =>
        headers is not null && headers.Any(static header => header.Name == MessageTypes.Header);

    /// <summary>A copy of the headers in which this name replaces any other.</summary>
    public static List<RecordHeader> Set(IReadOnlyList<RecordHeader>? headers, string type)
    {
        var others = (headers ?? []).Where(static header => header.Name != MessageTypes.Header);
        return [.. others, RecordHeader.Text(MessageTypes.Header, type)];
    }
}
