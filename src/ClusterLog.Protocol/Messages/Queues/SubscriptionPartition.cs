using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>How far a subscription is in one partition.</summary>
/// <remarks>
/// <code>
/// partition      int
/// lowWatermark   i64  every record below it is done
/// next           i64  no record from it on was ever looked at
/// highWatermark  i64  one past the last committed record
/// leased         i64  records in flight
/// waiting        i64  records that are retrying
/// dead           i64  records on their way to the dead letters
/// oldestMs       i64  Unix ms of the first record from lowWatermark on; -1 = there is none
/// aside          i64  appended; records below next that are ready or delayed
/// delayed        i64  appended; about how many of those are not due yet
/// parked         i64  appended; dead letters that hold back the later records of their keys
/// delivered      i64  appended; records that were given out in the last minute, as all that follow
/// redelivered    i64  appended; those of them that had been before
/// acked          i64  appended; records that were done
/// failed         i64  appended; records on which workers have failed, or of which nothing was heard in time
/// workedMs       i64  appended; for how many ms workers had those that were done, summed up
/// uncounted      i64  appended; offsets from next on that are markers, aborted, or not below the last stable offset
/// </code>
/// </remarks>
internal sealed record SubscriptionPartition(
    int Partition,
    long LowWatermark,
    long Next,
    long HighWatermark,
    long Leased,
    long Waiting,
    long Dead,
    long OldestMs)
    : IWireFields<SubscriptionPartition>
{
    /// <inheritdoc/>
    public static int FieldCount => 8;

    /// <summary>Records below <see cref="Next"/> that are ready or delayed.</summary>
    public long Aside { get; init; }

    /// <summary>About how many of those are not due yet.</summary>
    public long Delayed { get; init; }

    /// <summary>Dead letters that hold back the later records of their keys.</summary>
    public long Parked { get; init; }

    /// <summary>Records that were given out in the last minute.</summary>
    public long Delivered { get; init; }

    /// <summary>Those of them that had been before.</summary>
    public long Redelivered { get; init; }

    /// <summary>Records that were done in the last minute.</summary>
    public long Acked { get; init; }

    /// <summary>Records on which workers have failed in the last minute, or of which nothing was heard in time.</summary>
    public long Failed { get; init; }

    /// <summary>For how many milliseconds workers had those that were done, summed up.</summary>
    public long WorkedMs { get; init; }

    /// <summary>Offsets from <see cref="Next"/> on that hold no record for a worker.</summary>
    public long Uncounted { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount =>
        Uncounted != 0 ? 9 : Delivered + Acked + Failed > 0 ? 8 : Aside == 0 && Delayed == 0 && Parked == 0 ? 0 : 3;

    /// <inheritdoc/>
    public static SubscriptionPartition Read(ref WireReader reader) => new(
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64());

    /// <inheritdoc/>
    public static SubscriptionPartition ReadAppended(SubscriptionPartition fields, ref WireReader reader, ref int left)
    {
        if (left < 3)
        {
            return fields;
        }

        left -= 3;
        fields = fields with { Aside = reader.ReadInt64(), Delayed = reader.ReadInt64(), Parked = reader.ReadInt64() };
        if (left < 5)
        {
            return fields;
        }

        left -= 5;
        fields = fields with
        {
            Delivered = reader.ReadInt64(),
            Redelivered = reader.ReadInt64(),
            Acked = reader.ReadInt64(),
            Failed = reader.ReadInt64(),
            WorkedMs = reader.ReadInt64(),
        };
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Uncounted = reader.ReadInt64() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Partition);
        writer.Write(LowWatermark);
        writer.Write(Next);
        writer.Write(HighWatermark);
        writer.Write(Leased);
        writer.Write(Waiting);
        writer.Write(Dead);
        writer.Write(OldestMs);
        if (AppendedFieldCount > 0)
        {
            writer.Write(Aside);
            writer.Write(Delayed);
            writer.Write(Parked);
        }

        if (AppendedFieldCount > 3)
        {
            writer.Write(Delivered);
            writer.Write(Redelivered);
            writer.Write(Acked);
            writer.Write(Failed);
            writer.Write(WorkedMs);
        }

        if (AppendedFieldCount > 8)
        {
            writer.Write(Uncounted);
        }
    }
}
