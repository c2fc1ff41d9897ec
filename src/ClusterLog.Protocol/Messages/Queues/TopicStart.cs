using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Where a subscription begins in one of its topics.</summary>
/// <remarks>
/// <code>
/// topic   str
/// starts  array of i64  the first offset of each partition; of those that are not named, 0
/// topicId bin           appended
/// </code>
/// </remarks>
internal sealed record TopicStart(string Topic, IReadOnlyList<long> Starts) : IWireFields<TopicStart>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <summary>The id that the topic must have; empty for any topic of that name.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static TopicStart Read(ref WireReader reader) => new(reader.ReadString(), WireList.ReadLongs(ref reader));

    /// <inheritdoc/>
    public static TopicStart ReadAppended(TopicStart fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        WireList.WriteLongs(ref writer, Starts);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
