using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Repair;

/// <summary>
/// Asks a peer for the checksums of its replicas. It leaves out those that cannot be compared right now.
/// <code>
/// request   [111, [group ...]]
/// response  [[[group, term, [[offset, checksum] ...]] ...]]
/// </code>
/// </summary>
[WireRecord]
internal sealed partial record ChecksumQuestion(IReadOnlyList<GroupId> Groups) : IPeerMessage<ChecksumQuestion>
{
    public static readonly PeerCall<ChecksumQuestion, ChecksumAnswer> Call = new(111);

    public async Task<ChecksumAnswer> AnswerAsync(IShardSet shards)
    {
        var found = await shards.AskAllAsync(
            shard => Groups.Select(group => ReplicaChecksums.Of(shard.Find(group))).ToArray());
        var replicas = found.SelectMany(static some => some).OfType<ReplicaChecksums>();
        return new([.. replicas]);
    }
}

[WireRecord]
internal sealed partial record ChecksumAnswer(IReadOnlyList<ReplicaChecksums> Replicas) : IPeerMessage<ChecksumAnswer>;
