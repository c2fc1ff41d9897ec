using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// How a broker has another append a dead letter to a partition that the other one leads, over the mesh. A reader skips fields that it
/// does not know.
/// <code>
/// request   [8, group, batch]
/// response  [error, message]      0 and ProducerFenced: the letter is there
/// </code>
/// </summary>
internal static class LetterQuestion
{
    public static readonly PeerCall<LetterRequest, LetterResponse> Call = new(8);
}

[WireRecord]
internal sealed partial record LetterRequest(GroupId Group, ReadOnlySequence<byte> Batch) : IPeerMessage<LetterRequest>;

[WireRecord]
internal sealed partial record LetterResponse(ErrorCode Error, string Message) : IPeerMessage<LetterResponse>;
