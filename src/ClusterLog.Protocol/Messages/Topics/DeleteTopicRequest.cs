using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a topic with all its records. Answered once the deletion is committed.</summary>
/// <remarks>
/// <code>
/// name       str
/// timeoutMs  int  how long to wait for the commit
/// topicId    bin  appended
/// </code>
/// </remarks>
internal sealed record DeleteTopicRequest(
    string Name, int TimeoutMs)
    : IRequest<DeleteTopicRequest, DeleteTopicResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DeleteTopic;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static DeleteTopicRequest Read(ref WireReader reader) => new(reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public static DeleteTopicRequest ReadAppended(DeleteTopicRequest fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(TimeoutMs);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
