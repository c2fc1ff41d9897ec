using System.Buffers.Text;
using System.Globalization;
using ClusterLog.Protocol;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>One end of a range of ids.</summary>
internal readonly record struct IdBound(RecordId Id, bool IsExclusive = false)
{
    public RecordId AsStart => IsExclusive ? Id.Next() : Id;

    public RecordId AsEnd => IsExclusive ? Id.Previous() : Id;
}

/// <summary>Reads and writes entry ids. Redis's numbers are unsigned; those above 2^63 count as the maximum.</summary>
internal static class StreamIds
{
    /// <summary>Reads <c>TIME-SEQUENCE</c> or <c>TIME</c>.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out RecordId id, long missingSequence = 0)
    {
        var (dash, sequence) = (text.IndexOf((byte)'-'), (ulong)missingSequence);
        id = default;
        if (!TryParseNumber(dash < 0 ? text : text[..dash], out var time)
            || (dash >= 0 && !TryParseNumber(text[(dash + 1)..], out sequence)))
        {
            return false;
        }

        id = time > long.MaxValue ? RecordId.Max : new((long)time, (long)Math.Min(sequence, long.MaxValue));
        return true;
    }

    public static RecordId Parse(ReadOnlySpan<byte> text, long missingSequence = 0) =>
        TryParse(text, out var id, missingSequence)
            ? id
            : throw new RedisException("ERR Invalid stream ID specified as stream command argument");

    /// <summary>Reads the words from an index on.</summary>
    public static RecordId[] ParseAll(Arguments arguments, int first) =>
        [.. Enumerable.Range(first, arguments.Count - first).Select(at => Parse(arguments[at]))];

    /// <summary>Also reads <c>-</c>, <c>+</c>, and <c>(</c> before an exclusive bound.</summary>
    public static IdBound ParseBound(ReadOnlySpan<byte> text, bool isEnd)
    {
        var missingSequence = isEnd ? long.MaxValue : 0;
        IdBound bound = text switch
        {
            [(byte)'-'] => new(RecordId.Min),
            [(byte)'+'] => new(RecordId.Max),
            [(byte)'(', _, ..] => new(Parse(text[1..], missingSequence), IsExclusive: true),
            _ => new(Parse(text, missingSequence)),
        };
        return bound == new IdBound(isEnd ? RecordId.Min : RecordId.Max, IsExclusive: true)
            ? throw new RedisException($"ERR invalid {(isEnd ? "end" : "start")} ID for the interval")
            : bound;
    }

    public static RespWriter Id(this RespWriter reply, RecordId id)
    {
        Span<byte> text = stackalloc byte[40];
        Utf8Formatter.TryFormat(id.Time, text, out var dash);
        text[dash] = (byte)'-';
        Utf8Formatter.TryFormat(id.Offset, text[(dash + 1)..], out var digits);
        return reply.Bulk(text[..(dash + 1 + digits)]);
    }

    private static bool TryParseNumber(ReadOnlySpan<byte> text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && text is not [.., 0];
}
