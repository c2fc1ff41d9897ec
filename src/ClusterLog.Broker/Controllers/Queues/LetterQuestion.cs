using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// How a broker has another append dead letters to a partition that the other one leads, over the mesh. A reader skips
/// fields that it does not know.
/// <code>
/// request   [8, group, batch, holdsLetters]
/// response  [error, message, nextLetter]      0: all letters are there; ProducerFenced: those below nextLetter are
/// </code>
/// </summary>
internal static class LetterQuestion
{
    public static readonly PeerCall<LetterRequest, LetterResponse> Call = new(8);
}

/// <param name="HoldsLetters">Whether the batch has a <see cref="State.Partitions.LetterSequence"/>.</param>
[WireRecord]
internal sealed partial record LetterRequest(
    GroupId Group, ReadOnlySequence<byte> Batch, [WireOptional] bool HoldsLetters = false)
    : IPeerMessage<LetterRequest>;

/// <param name="NextLetter">0 from a broker below feature level 38, which gets one letter at a time.</param>
[WireRecord]
internal sealed partial record LetterResponse(ErrorCode Error, string Message, [WireOptional] long NextLetter = 0)
    : IPeerMessage<LetterResponse>;
