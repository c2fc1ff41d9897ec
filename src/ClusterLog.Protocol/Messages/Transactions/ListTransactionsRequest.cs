using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the transactional ids that the broker coordinates.</summary>
internal sealed record ListTransactionsRequest()
    : IRequest<ListTransactionsRequest, ListTransactionsResponse>
{
    public static ApiKey Api => ApiKey.ListTransactions;

    public static short Version => 1;

    public static int FieldCount => 0;

    public static ListTransactionsRequest Read(ref WireReader reader) => new();

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
