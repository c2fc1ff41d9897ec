using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The transaction is no longer open. It may have committed before the request arrived.</summary>
internal sealed record AbortTransactionResponse()
    : IWireFields<AbortTransactionResponse>
{
    public static int FieldCount => 0;

    public static AbortTransactionResponse Read(ref WireReader reader) => new();

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
