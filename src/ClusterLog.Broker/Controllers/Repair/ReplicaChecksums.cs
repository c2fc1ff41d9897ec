using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Repair;

/// <summary>What one voter of a partition has applied.</summary>
[WireRecord]
internal sealed partial record ReplicaChecksums(GroupId Group, ulong Term, IReadOnlyList<ChecksumSample> Samples)
{
    /// <summary>Null unless the replica votes and follows the current leader. Runs on its shard.</summary>
    public static ReplicaChecksums? Of(Replica? replica)
    {
        if (replica is not { IsStopped: false, HasCaughtUp: true, Machine: Partition partition }
            || replica.Configuration.IsJoint
            || !replica.Configuration.IsVoter(replica.Identity))
        {
            return null;
        }

        var samples = partition.SampleChecksums().Where(static sample => sample.Offset > 0).Distinct();
        return new(replica.Group, replica.Term.Value, [.. samples]);
    }

    /// <summary>The largest set of other voters that agree with each other but not with this one, or null.</summary>
    public Divergence? Compare(IEnumerable<(int Broker, ReplicaChecksums Checksums)> others)
    {
        // With memory durability, a voter of an earlier term may have batches that a power loss took from the rest.
        var differences =
            from other in others
            where other.Checksums.Term == Term
            from theirs in other.Checksums.Samples
            join own in Samples on theirs.Offset equals own.Offset
            where theirs.Checksum != own.Checksum
            group other.Broker by (Own: own, theirs.Checksum) into same
            select new Divergence(same.Key.Own, same.Key.Checksum, [.. same.Distinct()]);
        return differences.MaxBy(static difference => difference.Brokers.Length);
    }
}

/// <summary>These brokers have another checksum than this one at the same offset.</summary>
internal sealed record Divergence(ChecksumSample Own, uint OtherChecksum, int[] Brokers);
