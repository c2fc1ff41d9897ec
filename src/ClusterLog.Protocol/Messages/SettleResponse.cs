using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What has become of each item.</summary>
/// <remarks>
/// <code>
/// errors  array of int  in the order of the items; 0 = done
/// </code>
/// </remarks>
internal sealed record SettleResponse(IReadOnlyList<ErrorCode> Errors) : IWireFields<SettleResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static SettleResponse Read(ref WireReader reader) => new(WireList.ReadErrors(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.WriteErrors(ref writer, Errors);
    }
}
