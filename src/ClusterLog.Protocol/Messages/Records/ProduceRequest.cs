using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Appends one record batch to one partition, at its leader. Requests may follow each other without waiting.
/// </summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// acks       int  0 none, 1 leader, 2 all: what must be done before the response
/// timeoutMs  int  how long to wait for that
/// batch      bin  one record batch, see RecordBatchHeader
/// backlog    bool appended; whether the response is to tell what waits in the partition
/// topicId    bin  appended
/// transactional  bool appended; the batch belongs to its producer's open transaction
/// </code>
/// </remarks>
internal readonly record struct ProduceRequest(
    string Topic, int Partition, Acks Acks, int TimeoutMs, ReadOnlySequence<byte> Batch)
    : IRequest<ProduceRequest, ProduceResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Produce;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>Whether the response is to tell what waits in the partition.</summary>
    public bool Backlog { get; init; }

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    public bool IsTransactional { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => IsTransactional ? 3 : TopicId != Guid.Empty ? 2 : Backlog ? 1 : 0;

    /// <inheritdoc/>
    public static ProduceRequest Read(ref WireReader reader) => new(
        reader.ReadName(),
        reader.ReadInt32(),
        WireEnum.ReadAcks(ref reader),
        reader.ReadInt32(),
        reader.ReadBinary());

    /// <inheritdoc/>
    public static ProduceRequest ReadAppended(ProduceRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        fields = fields with { Backlog = reader.ReadBoolean(), TopicId = WireId.ReadAppended(ref reader, ref left) };
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { IsTransactional = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write((byte)Acks);
        writer.Write(TimeoutMs);
        WireList.WriteBulk(ref writer, frame, Batch);
        if (AppendedFieldCount > 0)
        {
            writer.Write(Backlog);
        }

        if (IsTransactional)
        {
            WireId.Write(ref writer, TopicId);
            writer.Write(true);
        }
        else
        {
            WireId.WriteAppended(ref writer, TopicId);
        }
    }
}
