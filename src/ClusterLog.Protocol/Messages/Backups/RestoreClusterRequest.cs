using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Creates some of the topics and subscriptions of a backup. Repeat it until nothing is pending.</summary>
/// <remarks>
/// <code>
/// restoreId  i64           positive, and the same when a restore is resumed
/// state      bin           from ExportCluster
/// topics     array of str  the topics to restore
/// newName    str           the name for a single topic, or empty for a whole cluster
/// replicas   int           0 keeps the original count, up to the number of brokers
/// finish     bool          also restores accounts, then makes the topics available
/// </code>
/// </remarks>
internal sealed record RestoreClusterRequest(
    long RestoreId, ReadOnlySequence<byte> State, IReadOnlyList<string> Topics, string NewName, int Replicas, bool Finish)
    : IRequest<RestoreClusterRequest, RestoreClusterResponse>
{
    public static ApiKey Api => ApiKey.RestoreCluster;

    public static short Version => 1;

    public static int FieldCount => 6;

    public static RestoreClusterRequest Read(ref WireReader reader) =>
        new(reader.ReadInt64(), reader.ReadBinary(), WireList.ReadStrings(ref reader), reader.ReadString(), reader.ReadInt32(), reader.ReadBoolean());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(RestoreId);
        WireList.WriteBulk(ref writer, frame, State);
        WireList.WriteStrings(ref writer, Topics);
        writer.Write(NewName);
        writer.Write(Replicas);
        writer.Write(Finish);
    }
}
