using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One subscription, with those of its partitions that the answering broker leads.</summary>
/// <remarks>
/// <code>
/// name        str
/// topic       str                             a name, or patterns
/// settings    map of str to str               all of them
/// partitions  array of SubscriptionPartition  by number; of patterns none
/// topics      array of SubscribedTopic        appended, of patterns only: all topics that they describe, by name
/// letters     array of LetterPlace            appended: where its dead letters wait
/// </code>
/// </remarks>
internal sealed record ListedSubscription(
    string Name,
    string Topic,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<SubscriptionPartition> Partitions)
    : IWireFields<ListedSubscription>
{
    /// <inheritdoc/>
    public static int FieldCount => 4;

    /// <summary>Of patterns: the topics that they describe, with their partitions.</summary>
    public IReadOnlyList<SubscribedTopic> Topics { get; init; } = [];

    /// <summary>Where its dead letters wait. Empty without a dead-letter topic, and below feature level 22.</summary>
    public IReadOnlyList<LetterPlace> Letters { get; init; } = [];

    /// <inheritdoc/>
    public int AppendedFieldCount => Letters.Count > 0 ? 2 : Topics.Count > 0 ? 1 : 0;

    /// <inheritdoc/>
    public static ListedSubscription Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        WireMap.Read(ref reader),
        WireList.Read<SubscriptionPartition>(ref reader));

    /// <inheritdoc/>
    public static ListedSubscription ReadAppended(ListedSubscription fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        fields = fields with { Topics = WireList.Read<SubscribedTopic>(ref reader) };
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Letters = WireList.Read<LetterPlace>(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(Topic);
        WireMap.Write(ref writer, Settings);
        WireList.Write(ref writer, frame, Partitions);
        if (AppendedFieldCount > 0)
        {
            WireList.Write(ref writer, frame, Topics);
        }

        if (Letters.Count > 0)
        {
            WireList.Write(ref writer, frame, Letters);
        }
    }
}
