using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Takes over a transactional id: fences its earlier producer and aborts its open transaction.</summary>
/// <remarks>
/// <code>
/// id         str  the transactional id
/// timeoutMs  int  how long each transaction may stay open
/// nonce      i64  random, not -1, and the same in retries
/// </code>
/// </remarks>
internal sealed record InitTransactionRequest(string Id, int TimeoutMs, long Nonce)
    : IRequest<InitTransactionRequest, InitTransactionResponse>
{
    public static ApiKey Api => ApiKey.InitTransaction;

    public static short Version => 1;

    public static int FieldCount => 3;

    public static InitTransactionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), reader.ReadInt64());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(TimeoutMs);
        writer.Write(Nonce);
    }
}
