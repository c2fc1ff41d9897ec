using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Asks for the latest record of a key, at the leader of the partition that the key belongs to. The topic is compacted.
/// </summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// key        bin
/// timeoutMs  int  how long to wait for the answer
/// topicId    bin  appended
/// </code>
/// </remarks>
internal sealed record GetRequest(
    string Topic, int Partition, ReadOnlySequence<byte> Key, int TimeoutMs)
    : IRequest<GetRequest, GetResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Get;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static GetRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadBinary(), reader.ReadInt32());

    /// <inheritdoc/>
    public static GetRequest ReadAppended(GetRequest fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.WriteBinary(Key);
        writer.Write(TimeoutMs);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
