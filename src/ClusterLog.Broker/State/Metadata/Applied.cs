using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The outcome of a metadata command: the next snapshot, and the result for its proposer.</summary>
internal readonly record struct Applied(MetadataSnapshot Snapshot, MetadataResult Result)
{
    public static Applied Done(MetadataSnapshot after, long payload = 0) =>
        new(after, new MetadataResult(ErrorCode.None, string.Empty, after.Version, payload));

    public static Applied Refuse(MetadataSnapshot unchanged, ErrorCode error, string message) =>
        new(unchanged, new MetadataResult(error, message, unchanged.Version));

    public static Applied RefuseUnknownTopic(MetadataSnapshot before, string name) =>
        Refuse(before, ErrorCode.UnknownTopic, $"Topic '{PrintableText.Shorten(name)}' does not exist.");
}
