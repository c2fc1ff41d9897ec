using System.Text.Unicode;
using ClusterLog.Client;

namespace ClusterLog.Web.Records;

/// <summary>A record's type name, which is in the header <see cref="MessageTypes.Header"/>.</summary>
internal static class TypeHeader
{
    /// <summary>The name in the last such header. Null if there is none, or its value is empty or not UTF-8.</summary>
    public static ReadOnlyMemory<byte>? Read(ConsumedRecord record)
    {
        var name = record.Headers.LastOrDefault(IsType).Value.GetValueOrDefault();
        if (name.IsEmpty || !Utf8.IsValid(name.Span))
        {
            return null;
        }

        return name;
    }

    /// <summary>Adds the header, unless the type is null or the headers already have it.</summary>
    /// <exception cref="ArgumentException">
    /// The type is empty, or differs from the header. The message starts with the label.
    /// </exception>
    public static IReadOnlyList<RecordHeader> Add(IReadOnlyList<RecordHeader> headers, string? type, string label)
    {
        if (type is null)
        {
            return headers;
        }

        if (type.Length == 0)
        {
            throw new ArgumentException($"{label} must not be empty.");
        }

        var added = RecordHeader.Text(MessageTypes.Header, type);
        if (!headers.Any(IsType))
        {
            return [.. headers, added];
        }

        var existing = headers.Last(IsType).Value.GetValueOrDefault();
        if (!existing.Span.SequenceEqual(added.Value.GetValueOrDefault().Span))
        {
            throw new ArgumentException($"{label} differs from the header {MessageTypes.Header}. Remove one of them.");
        }

        return headers;
    }

    private static bool IsType(RecordHeader header) => header.Name == MessageTypes.Header;
}
