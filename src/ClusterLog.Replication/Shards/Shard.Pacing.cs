using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <content>Events that concern thousands of groups at once, and the pace at which the groups react.</content>
internal sealed partial class Shard
{
    // A transfer to a preferred leader pauses the partition's producers. So only a few begin in each tick, and more in
    // a large shard, where rebalancing would otherwise take minutes.
    private const int HandoversPerTickMin = 8;
    private const int ReplicasPerHandover = 512;

    private int _handoversLeft;

    /// <inheritdoc cref="AwakeReplicas.IsUnderLoad"/>
    public bool IsUnderLoad => _awake.IsUnderLoad;

    /// <summary>Whether another leader may begin a transfer to its preferred replica in this tick.</summary>
    public bool MayHandOver => _handoversLeft > 0 && !_awake.IsFailingOver && _awake.Elections.FreeSlots > 0;

    public void OnHandoverStarted(Replica replica)
    {
        _handoversLeft--;
        _awake.Elections.TakeSlot(replica);
    }

    /// <summary>A broker can be reached again.</summary>
    public void PeerUp(Replica replica, ReplicaId peer)
    {
        Guard(replica, peer, static (told, up) => told.PeerUp(up));
        SendProbes(replica);
    }

    /// <summary>
    /// A broker went down, or its replica of one group has stopped. Followers of it forget it at once, so that they
    /// vote for each other, but campaign in turn.
    /// </summary>
    public void PeerDown(Replica replica, ReplicaId peer, Term? stoppedIn = null)
    {
        var lostLeader = !replica.Leads && replica.Leader.Value == peer.Value;
        Guard(replica, (peer, stoppedIn), static (told, down) => told.PeerDown(down.peer, down.stoppedIn));
        if (lostLeader && replica.Leader.IsNone)
        {
            Touch(replica);
            QueueElection(replica, peer);
        }
        else
        {
            SendProbes(replica);
        }
    }

    /// <summary>
    /// A broker may have failed. Its followers start pre-votes in turn, those in use first. A false suspicion must not
    /// wake every group, so beyond a limit they wait until the broker is down.
    /// </summary>
    public void SuspectPeer(ReplicaId peer)
    {
        var followers = Replicas.Where(replica => !replica.IsStopped && replica.Leader.IsSameBroker(peer))
            .OrderBy(static replica => replica.Pace != ReplicaPace.Awake)
            .Take(Services.Pacing.ReplicasPerTickMax);
        foreach (var replica in followers)
        {
            Guard(replica, peer, static (follower, _) => follower.SuspectLeader());
            QueueElection(replica, peer);
        }
    }

    /// <summary>A candidate with a shorter log cannot get this replica's vote, so this one must campaign.</summary>
    public void OnPreVote(Replica replica, PreVoteRequest request)
    {
        if (replica.Pace == ReplicaPace.Waiting
            && (request.LastTerm < replica.Log.LastTerm
                || (request.LastTerm == replica.Log.LastTerm && request.LastIndex < replica.Log.LastIndex)))
        {
            _awake.WakeInTurn(replica, ElectionPriority.Urgent);
        }
    }

    /// <summary>A replica has a new preferred leader, which may be itself.</summary>
    public void OnPreferenceChanged(Replica replica)
    {
        if (replica is { Pace: ReplicaPace.Waiting, IsPreferredLeader: true })
        {
            _awake.WakeInTurn(replica, ElectionPriority.FirstChoice);
        }
    }

    // Clients send nothing to a partition without a leader. So a group counts as in use if it was awake until now.
    private void QueueElection(Replica replica, ReplicaId lostLeader)
    {
        var priority = !replica.IsFirstChoiceWithout(lostLeader) ? ElectionPriority.Other
            : replica.Pace == ReplicaPace.Awake ? ElectionPriority.Urgent
            : ElectionPriority.FirstChoice;
        _awake.WakeInTurn(replica, priority);
    }

    // In a large shard each leader sends them with its next tick or request, instead of all in this turn.
    private void SendProbes(Replica replica)
    {
        if (_replicas.Count <= Services.Pacing.ReplicasPerTickMax)
        {
            Touch(replica);
        }
        else if (replica.Pace == ReplicaPace.Asleep && !replica.IsQuiet)
        {
            _awake.Wake(replica);
        }
    }
}
