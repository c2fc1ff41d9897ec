using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Leases records of a subscription, from the first partition that has any. Answered as soon as there are some, or maxWaitMs
/// have passed.
/// </summary>
/// <remarks>
/// <code>
/// subscription  str
/// partitions    array of TopicPartitions  led by the broker; tried in this order
/// leaseMs       int                       -1 = the subscription's
/// maxWaitMs     int                       how long to wait for records; 0 = do not wait
/// maxRecords    int                       1 or more
/// maxBytes      int                       of batches, about; the first record comes whatever its size
/// isolates      bool                      appended; the client isolates suspects itself
/// pollId        i64                       appended; ends the wait of an earlier receive with this id
/// </code>
/// </remarks>
internal sealed record ReceiveRequest(
    string Subscription,
    IReadOnlyList<TopicPartitions> Partitions,
    int LeaseMs,
    int MaxWaitMs,
    int MaxRecords,
    int MaxBytes)
    : IRequest<ReceiveRequest, ReceiveResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Receive;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <summary>Whether the client runs suspects one at a time, each after <see cref="SettleVerb.Isolate"/>.</summary>
    public bool Isolates { get; init; }

    /// <summary>Unless 0, a later receive with the same id on the same connection ends this one's wait.</summary>
    public long PollId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => PollId != 0 ? 2 : Isolates ? 1 : 0;

    /// <inheritdoc/>
    public static ReceiveRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        WireList.Read<TopicPartitions>(ref reader),
        reader.ReadInt32(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        reader.ReadInt32());

    /// <inheritdoc/>
    public static ReceiveRequest ReadAppended(ReceiveRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        var hasPollId = left > 1;
        left -= hasPollId ? 2 : 1;
        return fields with { Isolates = reader.ReadBoolean(), PollId = hasPollId ? reader.ReadInt64() : 0 };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        WireList.Write(ref writer, frame, Partitions);
        writer.Write(LeaseMs);
        writer.Write(MaxWaitMs);
        writer.Write(MaxRecords);
        writer.Write(MaxBytes);
        if (AppendedFieldCount > 0)
        {
            writer.Write(Isolates);
        }

        if (PollId != 0)
        {
            writer.Write(PollId);
        }
    }
}
