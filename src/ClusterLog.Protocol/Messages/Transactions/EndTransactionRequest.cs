using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Commits or aborts a transaction. A repeat returns the same outcome.</summary>
/// <remarks>
/// <code>
/// id          str   the transactional id
/// producerId  i64
/// epoch       int
/// commit      bool
/// </code>
/// </remarks>
internal sealed record EndTransactionRequest(
    string Id,
    long ProducerId,
    int Epoch,
    bool Commit)
    : IRequest<EndTransactionRequest, EndTransactionResponse>
{
    public static ApiKey Api => ApiKey.EndTransaction;

    public static short Version => 1;

    public static int FieldCount => 4;

    public static EndTransactionRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadBoolean());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(ProducerId);
        writer.Write(Epoch);
        writer.Write(Commit);
    }
}
