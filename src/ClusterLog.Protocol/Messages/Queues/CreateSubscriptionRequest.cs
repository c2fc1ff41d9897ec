using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates a subscription, to one topic or to all that patterns describe. Answered once that is committed and the answering broker knows it.</summary>
/// <remarks>
/// <code>
/// name         str
/// topic        str                  a name, or patterns
/// starts       array of i64         the first offset of each partition; of those that are not named, 0
/// settings     map of str to str    by name; the others have their defaults
/// timeoutMs    int                  how long to wait for the commit
/// topicStarts  array of TopicStart  appended; starts of the topics that patterns describe
/// </code>
/// </remarks>
internal sealed record CreateSubscriptionRequest(
    string Name,
    string Topic,
    IReadOnlyList<long> Starts,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    int TimeoutMs)
    : IRequest<CreateSubscriptionRequest, CreateSubscriptionResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.CreateSubscription;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>Of patterns: the first offset of each partition, by topic.</summary>
    public IReadOnlyList<TopicStart> TopicStarts { get; init; } = [];

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicStarts.Count == 0 ? 0 : 1;

    /// <inheritdoc/>
    public static CreateSubscriptionRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        WireList.ReadLongs(ref reader),
        WireMap.Read(ref reader),
        reader.ReadInt32());

    /// <inheritdoc/>
    public static CreateSubscriptionRequest ReadAppended(CreateSubscriptionRequest fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { TopicStarts = WireList.Read<TopicStart>(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(Topic);
        WireList.WriteLongs(ref writer, Starts);
        WireMap.Write(ref writer, Settings);
        writer.Write(TimeoutMs);
        if (TopicStarts.Count > 0)
        {
            WireList.Write(ref writer, frame, TopicStarts);
        }
    }
}
