using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The identity for the first transaction. Each end of a transaction raises the epoch by one.</summary>
/// <remarks>
/// <code>
/// producerId  i64
/// epoch       int
/// </code>
/// </remarks>
internal sealed record InitTransactionResponse(long ProducerId, int Epoch)
    : IWireFields<InitTransactionResponse>
{
    public static int FieldCount => 2;

    public static InitTransactionResponse Read(ref WireReader reader) => new(reader.ReadInt64(), reader.ReadInt32());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ProducerId);
        writer.Write(Epoch);
    }
}
