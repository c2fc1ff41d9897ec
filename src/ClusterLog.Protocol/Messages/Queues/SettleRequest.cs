using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Says what has become of leased records of one partition. Answered once that is committed.</summary>
/// <remarks>
/// <code>
/// subscription  str
/// topic         str
/// partition     int
/// timeoutMs     int                   how long to wait for the commit
/// items         array of SettledItem  judged in this order
/// topicId       bin  appended
/// transaction   TransactionRef  appended; only in a transaction
/// </code>
/// </remarks>
internal sealed record SettleRequest(
    string Subscription, string Topic, int Partition, int TimeoutMs, IReadOnlyList<SettledItem> Items)
    : IRequest<SettleRequest, SettleResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Settle;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    public TransactionRef? Transaction { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Transaction is not null ? 2 : TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static SettleRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        WireList.Read<SettledItem>(ref reader));

    /// <inheritdoc/>
    public static SettleRequest ReadAppended(SettleRequest fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left), Transaction = TransactionRef.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(TimeoutMs);
        WireList.Write(ref writer, frame, Items);
        if (Transaction is { } transaction)
        {
            WireId.Write(ref writer, TopicId);
            transaction.Write(ref writer);
        }
        else
        {
            WireId.WriteAppended(ref writer, TopicId);
        }
    }
}
