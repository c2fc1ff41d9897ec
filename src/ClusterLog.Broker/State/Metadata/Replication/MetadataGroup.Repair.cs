using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <content>The group's own members, and whether what this replica knows is of today.</content>
internal sealed partial class MetadataGroup
{
    private const int ReadTimeoutMilliseconds = 2_000;
    private const int AskAgainMilliseconds = 1_000;

    private bool _isAsking;
    private volatile bool _isCurrent;

    /// <summary>
    /// True once this replica has applied, since its start, everything that was committed when it asked. A disk may give
    /// back an earlier state than the last, in which groups are still there that were deleted since: until then, nothing
    /// must begin that could be one of them.
    /// </summary>
    public bool IsCurrent => _isCurrent;

    /// <inheritdoc/>
    public bool Votes(int broker)
    {
        if (_replica?.Configuration is { } configuration)
        {
            foreach (var voter in configuration.Voters)
            {
                if (voter.Value == broker)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>The replicas of this group follow from its founders, and from what it holds of those replaced.</summary>
    private void AssignReplicas()
    {
        var snapshot = Snapshot;
        if (!_isCurrent
            || (_assigned is { } last
                && ReferenceEquals(last.MetadataReplicas, snapshot.MetadataReplicas)
                && ReferenceEquals(last.MetadataVoters, snapshot.MetadataVoters)
                && ReferenceEquals(last.Removed, snapshot.Removed)))
        {
            return;
        }

        _assigned = snapshot;
        if (snapshot.ClusterId == 0)
        {
            _replica!.Assign([.. _brokers.Select(snapshot.MetadataReplicaOn)], snapshot.Version);
            return;
        }

        _replica!.Assign(
            [.. snapshot.MetadataVoters.Select(snapshot.MetadataReplicaOn)],
            [.. snapshot.MetadataMembers.Except(snapshot.MetadataVoters).Select(snapshot.MetadataReplicaOn)],
            snapshot.Version);
    }

    private void AskToBecomeCurrent()
    {
        if (!_isCurrent && !_isAsking && _replica is { IsStopped: false } replica)
        {
            _isAsking = true;
            replica.RequestRead(new CurrentRead(this) { DeadlineMilliseconds = _time.GetMilliseconds() + ReadTimeoutMilliseconds });
        }
    }

    private void OnCurrent()
    {
        (_isAsking, _isCurrent) = (false, true);
        AssignReplicas();
        _onSnapshot(Snapshot);
    }

    // Whatever was in the way, nothing else may ever happen to the group: it falls quiet.
    private void OnNotCurrent()
    {
        _isAsking = false;
        if (_replica is { IsStopped: false } replica)
        {
            replica.CallAt(replica.NowMilliseconds + AskAgainMilliseconds);
        }
    }

    /// <inheritdoc/>
    public void OnDue(long nowMilliseconds) => AskToBecomeCurrent();

    private sealed class CurrentRead(MetadataGroup group) : PendingRead
    {
        protected override void OnCompleted() => group.OnCurrent();

        protected override void OnFailed(ErrorCode code, string message) => group.OnNotCurrent();
    }
}
