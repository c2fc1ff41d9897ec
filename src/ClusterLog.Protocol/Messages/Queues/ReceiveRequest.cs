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
/// keyBatches    bool                      appended; with order=key, several records of one key may come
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

    /// <summary>Whether the answer may hold several records of one key, which the client processes in order.</summary>
    public bool KeyBatches { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => KeyBatches ? 3 : PollId != 0 ? 2 : Isolates ? 1 : 0;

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

        var known = Math.Min(left, 3);
        left -= known;
        return fields with
        {
            Isolates = reader.ReadBoolean(),
            PollId = known > 1 ? reader.ReadInt64() : 0,
            KeyBatches = known > 2 && reader.ReadBoolean(),
        };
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

        if (AppendedFieldCount > 1)
        {
            writer.Write(PollId);
        }

        if (AppendedFieldCount > 2)
        {
            writer.Write(KeyBatches);
        }
    }
}
