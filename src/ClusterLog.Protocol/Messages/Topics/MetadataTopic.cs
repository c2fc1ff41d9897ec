using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One topic in a metadata response.</summary>
/// <remarks>
/// <code>
/// name          str
/// error         int                         UnknownTopic for a name that is not there; the rest is empty then
/// replicaCount  int                         replicas of each partition
/// partitions    array of MetadataPartition  ordered by number
/// createdAt     i64                         appended, in WatchMetadata only: the metadata version that created the topic
/// topicId       bin  appended
/// </code>
/// </remarks>
internal sealed record MetadataTopic(
    string Name, ErrorCode Error, int ReplicaCount, IReadOnlyList<MetadataPartition> Partitions)
    : IWireFields<MetadataTopic>
{
    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The metadata version that created it: another of that name has a higher one. 0 where that is not told.</summary>
    public long CreatedAt { get; init; }

    /// <summary>The id of the topic; empty unless the client asked for ids in its handshake.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId != Guid.Empty ? 2 : CreatedAt == 0 ? 0 : 1;

    /// <inheritdoc/>
    public static MetadataTopic Read(ref WireReader reader) => new(
        reader.ReadString(),
        (ErrorCode)reader.ReadInt16(),
        reader.ReadInt32(),
        WireList.Read<MetadataPartition>(ref reader));

    /// <inheritdoc/>
    public static MetadataTopic ReadAppended(MetadataTopic fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { CreatedAt = reader.ReadInt64(), TopicId = WireId.ReadAppended(ref reader, ref left) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write((short)Error);
        writer.Write(ReplicaCount);
        WireList.Write(ref writer, frame, Partitions);
        if (AppendedFieldCount > 0)
        {
            writer.Write(CreatedAt);
        }

        WireId.WriteAppended(ref writer, TopicId);
    }
}
