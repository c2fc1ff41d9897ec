using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The transactional ids that the broker coordinates.</summary>
/// <remarks>
/// <code>
/// coordinators  int                         how many exist, 0 before the first use
/// led           array of int                those that the broker leads
/// transactions  array of ListedTransaction
/// </code>
/// </remarks>
internal sealed record ListTransactionsResponse(int Coordinators, IReadOnlyList<int> Led, IReadOnlyList<ListedTransaction> Transactions)
    : IWireFields<ListTransactionsResponse>
{
    public static int FieldCount => 3;

    public static ListTransactionsResponse Read(ref WireReader reader) =>
        new(reader.ReadInt32(), WireList.ReadInts(ref reader), WireList.Read<ListedTransaction>(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Coordinators);
        WireList.WriteInts(ref writer, Led);
        WireList.Write(ref writer, frame, Transactions);
    }
}
