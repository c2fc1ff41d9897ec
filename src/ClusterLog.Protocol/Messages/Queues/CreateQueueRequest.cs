using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates a subscription, its topic of the same name unless that exists, and catalog entries, in one commit.</summary>
/// <remarks>
/// <code>
/// name            str
/// creationId      i64    random and positive; a retry repeats it; also the id of the owner's attachment
/// partitions      int
/// replicas        int    0 for the default
/// topicConfig     map
/// settings        map
/// changes         array  see <see cref="CatalogFields"/>
/// ownerTimeoutMs  int    the heartbeat timeout of a temporary queue's owner; 0 for no owner
/// timeoutMs       int    how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record CreateQueueRequest(
    string Name,
    long CreationId,
    int Partitions,
    int Replicas,
    IReadOnlyList<KeyValuePair<string, string>> TopicConfig,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<CatalogChange> Changes,
    int OwnerTimeoutMs,
    int TimeoutMs)
    : IRequest<CreateQueueRequest, CreateQueueResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.CreateQueue;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 9;

    /// <inheritdoc/>
    public static CreateQueueRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        WireMap.Read(ref reader),
        WireMap.Read(ref reader),
        WireList.Read(ref reader, CatalogFields.ReadChange),
        reader.ReadInt32(),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(CreationId);
        writer.Write(Partitions);
        writer.Write(Replicas);
        WireMap.Write(ref writer, TopicConfig);
        WireMap.Write(ref writer, Settings);
        CatalogFields.Write(ref writer, Changes);
        writer.Write(OwnerTimeoutMs);
        writer.Write(TimeoutMs);
    }
}
