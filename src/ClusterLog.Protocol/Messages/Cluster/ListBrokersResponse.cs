using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The brokers of the cluster.</summary>
/// <remarks>
/// <code>
/// clusterId        i64                    drawn when the cluster was founded; 0 = not yet
/// controllerId     int                    the leader of the metadata group; 0 = none known
/// metadataVersion  i64                    as of which this is so
/// brokers          array of ListedBroker  by id
/// featureLevel     int                    the cluster's
/// </code>
/// </remarks>
internal sealed record ListBrokersResponse(
    long ClusterId, int ControllerId, long MetadataVersion, IReadOnlyList<ListedBroker> Brokers, int FeatureLevel)
    : IWireFields<ListBrokersResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static ListBrokersResponse Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadInt64(),
        WireList.Read<ListedBroker>(ref reader),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ClusterId);
        writer.Write(ControllerId);
        writer.Write(MetadataVersion);
        WireList.Write(ref writer, frame, Brokers);
        writer.Write(FeatureLevel);
    }
}
