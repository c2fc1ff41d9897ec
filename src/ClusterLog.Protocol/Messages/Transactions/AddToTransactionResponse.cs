using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The participants accept the transaction's requests.</summary>
internal sealed record AddToTransactionResponse()
    : IWireFields<AddToTransactionResponse>
{
    public static int FieldCount => 0;

    public static AddToTransactionResponse Read(ref WireReader reader) => new();

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
