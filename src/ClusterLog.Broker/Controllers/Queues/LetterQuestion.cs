using System.Buffers;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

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
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 8;

    public static ReadOnlyMemory<byte> EncodeRequest(GroupId group, ReadOnlyMemory<byte> batch) =>
        PeerMessage.Encode(new LetterRequest(group, new(batch)), Kind, capacity: batch.Length + 32);

    /// <summary>The partition's group and the letter, in memory of its own; null where they cannot be read.</summary>
    public static (GroupId Group, Memory<byte> Batch)? DecodeRequest(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<LetterRequest>(bytes, Kind) is { } request ? (request.Group, request.Batch.ToArray()) : null;

    public static ReadOnlyMemory<byte> EncodeResponse(ErrorCode error, string message) =>
        PeerMessage.Encode(new LetterResponse(error, message));

    /// <summary>What became of the letter; Internal where that cannot be read.</summary>
    public static (ErrorCode Error, string Message) DecodeResponse(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<LetterResponse>(bytes) is { } response
            ? (response.Error, response.Message)
            : (ErrorCode.Internal, $"the answer of {bytes.Length} bytes cannot be read");
}

[WireRecord]
internal sealed partial record LetterRequest(GroupId Group, ReadOnlySequence<byte> Batch) : IPeerMessage<LetterRequest>;

[WireRecord]
internal sealed partial record LetterResponse(ErrorCode Error, string Message) : IPeerMessage<LetterResponse>;
