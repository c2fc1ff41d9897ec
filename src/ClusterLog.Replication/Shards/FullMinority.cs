using ClusterLog.Raft;
using ClusterLog.Raft.Quorum;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Finds the replicas that are out of sync because their disk is full, even if they have the whole log: the partition
/// takes writes now, but could not with their vote if another replica stopped.
/// </summary>
/// <remarks>
/// The rule applies only while the brokers without any full disk are a majority of the group. It therefore never makes
/// all brokers unready, which would take them out of a Kubernetes Service just when someone has to free space.
/// </remarks>
internal static class FullMinority
{
    /// <summary>Whether a member of the local replica's group is such a replica. On the shard's thread.</summary>
    public static bool Contains(Replica local, ReplicaId member)
    {
        var space = member == local.Identity
            ? local.Log.Storage.Space
            : local.Services.PeerDisks.SpaceOf(member, local.Group);

        // The metadata log holds no records, and is still written on a full disk.
        return space != DiskSpace.Ok
            && local.Group != GroupId.Metadata
            && local.Configuration.IsVoter(member)
            && local.Configuration.Quorum.Result(new BrokersWithSpace(local)) == VoteResult.Won;
    }

    private readonly struct BrokersWithSpace(Replica local) : IVotes
    {
        public bool? VoteOf(ReplicaId voter) => voter.IsSameBroker(local.Identity)
            ? !local.Services.Storage.HasFullDirectory
            : !local.Services.PeerDisks.IsFull(voter);
    }
}
