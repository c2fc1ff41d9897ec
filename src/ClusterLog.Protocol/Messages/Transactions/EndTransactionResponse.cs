using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The final outcome, which may differ from the one requested.</summary>
/// <remarks>
/// <code>
/// isCommitted  bool
/// isFenced     bool  another producer has taken over the id
/// </code>
/// </remarks>
internal sealed record EndTransactionResponse(bool IsCommitted, bool IsFenced)
    : IWireFields<EndTransactionResponse>
{
    public static int FieldCount => 2;

    public static EndTransactionResponse Read(ref WireReader reader) => new(reader.ReadBoolean(), reader.ReadBoolean());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(IsCommitted);
        writer.Write(IsFenced);
    }
}
