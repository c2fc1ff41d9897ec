using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes settings of a topic. Answered once the change is committed and the answering broker knows it.</summary>
/// <remarks>
/// <code>
/// name       str
/// timeoutMs  int  how long to wait for the commit
/// config     map of str to str  the settings that change, by name, see <see cref="TopicSetting"/>; the others stay
/// topicId    bin  appended
/// </code>
/// </remarks>
internal sealed record AlterTopicRequest(
    string Name, int TimeoutMs, IReadOnlyList<KeyValuePair<string, string>> Config)
    : IRequest<AlterTopicRequest, AlterTopicResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AlterTopic;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static AlterTopicRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), WireMap.Read(ref reader));

    /// <inheritdoc/>
    public static AlterTopicRequest ReadAppended(AlterTopicRequest fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(TimeoutMs);
        WireMap.Write(ref writer, Config);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
