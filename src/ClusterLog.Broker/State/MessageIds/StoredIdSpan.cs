using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>A <see cref="MessageIdSpan"/> in a partition's checkpoint.</summary>
[WireRecord]
internal sealed partial record StoredIdSpan(
    long From, long End, long ClockMs, [WireField(Inline = true)] IReadOnlyList<MessageIdMark> Marks)
{
    public static StoredIdSpan Of(MessageIdSpan span) => new(span.From, span.End, span.ClockMs, span.Marks);

    public MessageIdSpan ToSpan() => new(From, End, ClockMs, [.. Marks]);

    private void Validate(ref WireReader reader)
    {
        var last = new MessageIdMark(From, 0);
        foreach (var mark in Marks)
        {
            if (mark.End <= last.End || mark.End > End || mark.ClockMs < last.ClockMs || mark.ClockMs > ClockMs)
            {
                reader.Fail($"a mark behind {last}, up to {End} and {ClockMs} ms", $"{mark}");
            }

            last = mark;
        }
    }
}
