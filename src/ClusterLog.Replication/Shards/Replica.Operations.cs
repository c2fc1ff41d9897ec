using System.Collections.Immutable;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Storage;

namespace ClusterLog.Replication.Shards;

/// <content>What state machines and controllers call.</content>
internal sealed partial class Replica
{
    /// <inheritdoc cref="LogApplier.Applied"/>
    public LogIndex Applied => _applier.Applied;

    /// <inheritdoc cref="LogApplier.HasCaughtUp"/>
    public bool HasCaughtUp => _applier.HasCaughtUp;

    /// <inheritdoc cref="LogApplier.AppliesOwnEntries"/>
    public bool AppliesOwnEntries => _applier.AppliesOwnEntries;

    /// <inheritdoc cref="LeaderTracker.LeaderKnownForMilliseconds"/>
    public long LeaderKnownForMilliseconds => _leaderTracker.LeaderKnownForMilliseconds;

    /// <inheritdoc cref="MembershipReconciler.IsAsAssigned"/>
    public bool IsAsAssigned => _reconciler.IsAsAssigned;

    /// <inheritdoc cref="MembershipReconciler.AssignedVoters"/>
    public ImmutableArray<ReplicaId> AssignedVoters => _reconciler.AssignedVoters;

    /// <inheritdoc cref="LeaderHandover.PreferredLeader"/>
    public ReplicaId PreferredLeader => _handover.PreferredLeader;

    /// <inheritdoc cref="LeaderHandover.IsPreferredLeader"/>
    public bool IsPreferredLeader => _handover.IsPreferredLeader;

    /// <inheritdoc cref="LeaderHandover.CanBeHandedOver"/>
    public bool CanBeHandedOver => _handover.CanBeHandedOver;

    /// <inheritdoc cref="LeaderHandover.IsBeingHandedOver"/>
    public bool IsBeingHandedOver => _handover.IsBeingHandedOver;

    /// <inheritdoc cref="LeaderHandover.AwaitsSuccessor"/>
    public bool AwaitsSuccessor => _handover.AwaitsSuccessor;

    /// <inheritdoc cref="LeaderHandover.IsFirstConnectedChoice"/>
    public bool IsFirstConnectedChoice => _handover.IsFirstConnectedChoice;

    /// <inheritdoc cref="LeaderHandover.CampaignIfLeaderless"/>
    public void CampaignIfLeaderless() => _handover.CampaignIfLeaderless();

    /// <inheritdoc cref="LeaderHandover.IsFirstChoiceWithout"/>
    public bool IsFirstChoiceWithout(ReplicaId peer) => _handover.IsFirstChoiceWithout(peer);

    /// <inheritdoc cref="LeaderHandover.PreferLeader"/>
    public void PreferLeader(ReplicaId replica)
    {
        if (replica != PreferredLeader)
        {
            _handover.PreferLeader(replica);
            _shard.OnPreferenceChanged(this);
        }
    }

    /// <inheritdoc cref="LeaderHandover.NoteSlowLinks"/>
    public void NoteSlowLinks(bool isSlow) => _handover.NoteSlowLinks(isSlow);

    /// <inheritdoc cref="LeaderHandover.CampaignIfNew"/>
    public void CampaignIfNew() => _handover.CampaignIfNew();

    /// <inheritdoc cref="LeaderHandover.TransferLeadership"/>
    public void TransferLeadership(ReplicaId target) => _handover.TransferLeadership(target);

    /// <inheritdoc cref="LeaderHandover.HandOver"/>
    public void HandOver(bool anyone, ReplicaId wanted = default) => _handover.HandOver(anyone, wanted);

    /// <inheritdoc cref="ReplicaRequests.Propose"/>
    public void Propose(Proposal proposal, EntryKind kind, int offsetCount, long maxTimestamp, ReadOnlyMemory<byte> payload) =>
        _requests.Propose(proposal, kind, offsetCount, maxTimestamp, payload);

    /// <inheritdoc cref="ReplicaRequests.ProposeChange"/>
    public void ProposeChange(Proposal proposal, ConfigurationChange change) => _requests.ProposeChange(proposal, change);

    /// <inheritdoc cref="ReplicaRequests.RequestRead"/>
    public void RequestRead(PendingRead read) => _requests.RequestRead(read);

    /// <inheritdoc cref="ReplicaCheckpoints.SaveCheckpoint"/>
    public void SaveCheckpoint() => _applier.Checkpoints.SaveCheckpoint();

    /// <inheritdoc cref="ReplicaCheckpoints.Trim"/>
    public void Trim() => _applier.Checkpoints.Trim();

    /// <inheritdoc cref="LogApplier.ReadCold{T}"/>
    public void ReadCold<T>(Func<LogReadView, T> read, Action<T> then) => _applier.ReadCold(read, then);

    /// <summary>Says which replicas the group is to have, the preferred leader first. Nothing changes when said again.</summary>
    /// <param name="replicas">Those that vote.</param>
    /// <param name="assignedAt">The metadata entry that said so; what an earlier one said comes too late.</param>
    public void Assign(ImmutableArray<ReplicaId> replicas, LogIndex assignedAt) => Assign(replicas, [], assignedAt);

    /// <summary>The same of a group that has members without a vote for good.</summary>
    public void Assign(ImmutableArray<ReplicaId> replicas, ImmutableArray<ReplicaId> learners, LogIndex assignedAt)
    {
        if (_reconciler.TryAssign(replicas, learners, assignedAt))
        {
            _handover.Prefer(replicas[0]);
            _shard.Touch(this);
        }
    }

    /// <summary>Makes the shard process this replica's output at the end of the current turn.</summary>
    public void Touch() => _shard.Touch(this);

    /// <summary>
    /// Has <see cref="IStateMachine.OnDue"/> called at about this time, within a second; of several times the first counts.
    /// </summary>
    public void CallAt(long milliseconds) => _shard.Due.Add(this, milliseconds);

    /// <summary>Has it called in the next turn.</summary>
    public void CallSoon() => _shard.Inbox.Post(new DueWork(this));

    /// <summary>Brings a work to this replica's shard, or gives it up where that has stopped. Any thread.</summary>
    public void Post(IShardWork work)
    {
        if (!_shard.Inbox.Post(work))
        {
            work.Abandon();
        }
    }

    private sealed class DueWork(Replica replica) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (!replica.IsStopped)
            {
                shard.Touch(replica);
                replica.Machine.OnDue(shard.NowMilliseconds);
            }
        }
    }
}
