using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What the partitions hold from the offsets asked for.</summary>
/// <remarks>
/// <code>
/// partitions  array of FetchedPartition  in the order of the request
/// </code>
/// </remarks>
internal readonly record struct FetchResponse(IReadOnlyList<FetchedPartition> Partitions) : IWireFields<FetchResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <summary>Stated here because the default of the interface would box this struct.</summary>
    public int AppendedFieldCount => 0;

    /// <inheritdoc/>
    public static FetchResponse Read(ref WireReader reader) => new(WireList.Read<FetchedPartition>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Partitions);
    }
}
