using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The progress of a restore in the metadata.</summary>
/// <remarks>
/// <code>
/// pending          int                     changes that need another request
/// metadataVersion  i64                     for ImportPartition
/// topics           array of ExportedTopic  those created so far
/// warnings         array of str
/// </code>
/// </remarks>
internal sealed record RestoreClusterResponse(
    int Pending, long MetadataVersion, IReadOnlyList<ExportedTopic> Topics, IReadOnlyList<string> Warnings)
    : IWireFields<RestoreClusterResponse>
{
    public static int FieldCount => 4;

    public static RestoreClusterResponse Read(ref WireReader reader) =>
        new(reader.ReadInt32(), reader.ReadInt64(), WireList.Read<ExportedTopic>(ref reader), WireList.ReadStrings(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Pending);
        writer.Write(MetadataVersion);
        WireList.Write(ref writer, frame, Topics);
        WireList.WriteStrings(ref writer, Warnings);
    }
}
