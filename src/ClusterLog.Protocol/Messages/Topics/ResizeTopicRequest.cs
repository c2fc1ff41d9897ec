using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Gives a topic more partitions, or another number of replicas of each. Answered once new partitions have leaders;
/// replicas come and go some time later, a few partitions at a time.</summary>
/// <remarks>
/// <code>
/// name        str
/// partitions  int  how many it is to have, at least as many as it has; 0 = as many as now
/// replicas    int  replicas of each partition; 0 = as many as now
/// timeoutMs   int  how long to wait
/// topicId     bin  appended
/// force       bool appended
/// </code>
/// </remarks>
internal sealed record ResizeTopicRequest(string Name, int Partitions, int Replicas, int TimeoutMs)
    : IRequest<ResizeTopicRequest, ResizeTopicResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ResizeTopic;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <summary>Whether to add partitions even if that breaks key lookups, key order or deduplication.</summary>
    public bool Force { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Force ? 2 : TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static ResizeTopicRequest Read(ref WireReader reader) => new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32());

    /// <inheritdoc/>
    public static ResizeTopicRequest ReadAppended(ResizeTopicRequest fields, ref WireReader reader, ref int left)
    {
        fields = fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Force = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(Partitions);
        writer.Write(Replicas);
        writer.Write(TimeoutMs);
        if (Force)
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
