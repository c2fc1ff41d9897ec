using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// Finds the replicas that this broker has lost, with a disk or by corruption, and whose replacements do not vote yet.
/// It compares the metadata with the local replicas, so it needs no report from a leader. One caller at a time.
/// </summary>
internal sealed class Refills(int broker, ShardSet shards)
{
    private MetadataSnapshot? _snapshot;
    private GroupId[] _pending = [];

    public async Task<GroupId[]> FindAsync(MetadataSnapshot snapshot)
    {
        if (!ReferenceEquals(snapshot.ByGroup, _snapshot?.ByGroup)
            || !ReferenceEquals(snapshot.MetadataVoters, _snapshot.MetadataVoters))
        {
            (_snapshot, _pending) = (snapshot, [.. FindReplaced(snapshot, broker)]);
        }

        if (_pending.Length == 0)
        {
            return [];
        }

        var found = await shards.AskAllAsync(shard => (
            Voting: Array.FindAll(_pending, group => Votes(shard.Find(group))),
            Leaderless: Array.FindAll(_pending, group => IsLeaderless(shard.Find(group)))));
        _pending = [.. _pending.Except(found.SelectMany(static shard => shard.Voting))];
        return [.. _pending.Except(found.SelectMany(static shard => shard.Leaderless))];
    }

    /// <summary>The groups that count on this broker's vote, and in which it may not have one yet.</summary>
    public static IEnumerable<GroupId> FindReplaced(MetadataSnapshot snapshot, int broker)
    {
        var isVoter = snapshot.ClusterId == 0 || snapshot.MetadataVoters.Contains(broker);
        if (isVoter && snapshot.MetadataReplicaOn(broker).Incarnation > 0)
        {
            yield return GroupId.Metadata;
        }

        var directorySince = snapshot.Brokers.GetValueOrDefault(broker)?.DirectorySince ?? LogIndex.Zero;
        foreach (var partition in snapshot.ByGroup.Values)
        {
            // An only replica has no source to refill from.
            var replica = partition.ReplicaOn(broker);
            if (!replica.IsNone && partition.Replicas.Length > 1 && !partition.IsMovingTo(broker)
                && (replica.Incarnation > 0 || partition.CreatedAt < directorySince))
            {
                yield return partition.Group;
            }
        }
    }

    // A joint configuration still needs a majority of the old voters.
    private static bool Votes(Replica? replica) =>
        replica is { IsStopped: false, Configuration.IsJoint: false }
        && replica.Configuration.IsVoter(replica.Identity);

    // Nothing can refill it, and one partition that is down must not keep clients away from all others.
    private static bool IsLeaderless(Replica? replica) =>
        replica is { Leader.IsNone: true }
        && replica.LeaderKnownForMilliseconds >= Settling.UnsettledMax.TotalMilliseconds
        && replica.Services.Leaders.LeaderOf(replica.Group).Leader.IsNone;
}
