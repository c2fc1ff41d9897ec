using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A transactional id and its current transaction.</summary>
/// <remarks>
/// <code>
/// id            str               the transactional id
/// producerId    i64
/// epoch         int
/// phase         TransactionPhase
/// timeoutMs     int
/// number        i64               identifies the transaction, 0 without one
/// ageMs         i64               0 without a transaction
/// participants  array of str      topic/partition, of topics that the caller may see
/// </code>
/// </remarks>
internal sealed record ListedTransaction(
    string Id,
    long ProducerId,
    int Epoch,
    TransactionPhase Phase,
    int TimeoutMs,
    long Number,
    long AgeMs,
    IReadOnlyList<string> Participants)
    : IWireFields<ListedTransaction>
{
    public static int FieldCount => 8;

    public static ListedTransaction Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        (TransactionPhase)reader.ReadByte(),
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        WireList.ReadStrings(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(ProducerId);
        writer.Write(Epoch);
        writer.Write((byte)Phase);
        writer.Write(TimeoutMs);
        writer.Write(Number);
        writer.Write(AgeMs);
        WireList.WriteStrings(ref writer, Participants);
    }
}
