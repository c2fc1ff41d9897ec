using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The cluster-wide part of a backup.</summary>
/// <remarks>
/// <code>
/// state                    bin                     opaque, for RestoreCluster
/// isEncrypted              bool                    whether this broker encrypts its data
/// groupCoordinators        int
/// transactionCoordinators  int
/// topics                   array of ExportedTopic
/// </code>
/// </remarks>
internal sealed record ExportClusterResponse(
    ReadOnlySequence<byte> State, bool IsEncrypted, int GroupCoordinators, int TransactionCoordinators, IReadOnlyList<ExportedTopic> Topics)
    : IWireFields<ExportClusterResponse>
{
    public static int FieldCount => 5;

    public static ExportClusterResponse Read(ref WireReader reader) =>
        new(reader.ReadBinary(), reader.ReadBoolean(), reader.ReadInt32(), reader.ReadInt32(), WireList.Read<ExportedTopic>(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.WriteBulk(ref writer, frame, State);
        writer.Write(IsEncrypted);
        writer.Write(GroupCoordinators);
        writer.Write(TransactionCoordinators);
        WireList.Write(ref writer, frame, Topics);
    }
}
