using ClusterLog.Raft;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// A message from a peer's replica. Messages for groups that this broker does not hold
/// (yet) are dropped, and so are entries for which there is no room: Raft repeats. A value, for there are several
/// for each batch: see <see cref="PostedWork"/>. Runs once, as the message's last owner.
/// </summary>
internal readonly struct MessageWork(GroupId group, RaftMessage message) : IShardWork
{
    public void Run(Shard shard)
    {
        Deliver(shard);
        if (message is AppendRequest append)
        {
            append.Entries.DiscardUnused();
        }

        message.GiveBack();
    }

    private void Deliver(Shard shard)
    {
        var replica = shard.Find(group);
        if (replica is not null && !DiskAdmission.Accepts(replica, message))
        {
            return;
        }

        // Brokers that stop at the same time would otherwise hand the same groups to each other until time is up.
        if (message is TimeoutNowRequest && shard.IsHandingOver)
        {
            return;
        }

        replica?.Step(message);
    }
}

/// <summary>A peer's broker has come up or gone down: told once per broker, passed to every replica (raft-notes rule 14).</summary>
internal sealed class PeerWork(ReplicaId peer, bool isUp) : IShardWork
{
    public void Run(Shard shard)
    {
        foreach (var replica in shard.Replicas)
        {
            if (isUp)
            {
                shard.PeerUp(replica, peer);
            }
            else
            {
                shard.PeerDown(replica, peer);
            }
        }
    }
}

/// <summary>The failure detector suspects a peer.</summary>
internal sealed class PeerSuspectedWork(ReplicaId peer) : IShardWork
{
    public void Run(Shard shard) => shard.SuspectPeer(peer);
}

/// <summary>
/// A replica has stopped in a broker that lives: to its group it is as if its broker were down. Nobody would hear of it
/// otherwise, since quiet groups send no heartbeats.
/// </summary>
internal sealed class ReplicaStoppedWork(GroupId group, ReplicaId peer, Term stoppedIn) : IShardWork
{
    public void Run(Shard shard)
    {
        if (shard.Find(group) is { } replica)
        {
            shard.PeerDown(replica, peer, stoppedIn);
        }
    }
}
