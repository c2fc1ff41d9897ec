using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Compaction.Horizons;

/// <summary>
/// How a broker asks another, over the mesh, how far its replicas of some groups are clean. A reader skips fields that it
/// does not know; groups of which the other holds no replica are missing in its answer.
/// <code>
/// request   [4, [group ...]]
/// response  [[[group, brokerId, incarnation, cleanTo] ...]]
/// </code>
/// </summary>
internal static class CleanQuestion
{
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 4;

    /// <summary>The most groups in one request.</summary>
    public const int GroupsMax = 500;

    public static ReadOnlyMemory<byte> EncodeRequest(IReadOnlyList<GroupId> groups) =>
        PeerMessage.Encode(new CleanRequest(groups), Kind);

    /// <summary>The groups that are asked about; null where that cannot be read.</summary>
    public static IReadOnlyList<GroupId>? DecodeRequest(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<CleanRequest>(bytes, Kind)?.Groups is { Count: <= GroupsMax } groups ? groups : null;

    public static ReadOnlyMemory<byte> EncodeResponse(IReadOnlyList<CleanAnswer> answers) =>
        PeerMessage.Encode(new CleanResponse(answers));

    /// <summary>The answers; none where they cannot be read, as those of an older version, which knows no such question.</summary>
    public static IReadOnlyList<CleanAnswer> DecodeResponse(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<CleanResponse>(bytes)?.Answers is { Count: <= GroupsMax } answers
            ? [.. answers.Where(static answer => answer.CleanTo >= 0)]
            : [];
}

[WireRecord]
internal sealed partial record CleanRequest(IReadOnlyList<GroupId> Groups) : IPeerMessage<CleanRequest>;

[WireRecord]
internal sealed partial record CleanResponse(IReadOnlyList<CleanAnswer> Answers) : IPeerMessage<CleanResponse>;
