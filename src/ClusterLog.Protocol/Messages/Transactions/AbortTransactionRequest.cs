using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Aborts another producer's open transaction.</summary>
/// <remarks>
/// <code>
/// id      str  the transactional id
/// number  i64  from ListTransactions, so that a later transaction is not affected
/// </code>
/// </remarks>
internal sealed record AbortTransactionRequest(string Id, long Number)
    : IRequest<AbortTransactionRequest, AbortTransactionResponse>
{
    public static ApiKey Api => ApiKey.AbortTransaction;

    public static short Version => 1;

    public static int FieldCount => 2;

    public static AbortTransactionRequest Read(ref WireReader reader) => new(reader.ReadString(), reader.ReadInt64());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(Number);
    }
}
