using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;

namespace ClusterLog.Replication.Shards;

/// <summary>Submits proposals and linearizable reads to the core and holds them until they end. Runs on the replica's shard.</summary>
internal sealed class ReplicaRequests(Replica replica, RaftCore core, ulong readSeed)
{
    // Most replicas never serve such a read.
    private ReadQueue? _reads;

    // Counts on from a random number: a read's name must not be used twice, not even after a restart.
    private ulong _lastRead = readSeed;

    public ProposalQueue Proposals { get; } = new();

    public bool IsEmpty => Proposals.IsEmpty && _reads is null or { IsEmpty: true };

    /// <summary>Step 9: proposes an entry; the proposal hears of its end. Refusals are answered before this returns.</summary>
    public void Propose(
        Proposal proposal, EntryKind kind, int offsetCount, long maxTimestamp, ReadOnlyMemory<byte> payload)
    {
        if (RefuseStopped(proposal))
        {
            return;
        }

        replica.Touch();
        switch (core.Propose(kind, offsetCount, maxTimestamp, payload, out var entry))
        {
            case ProposeResult.Accepted:
                proposal.Place(entry!);
                Proposals.Add(proposal);
                break;
            case ProposeResult.Busy:
                proposal.Fail(
                    ErrorCode.TooManyRequests,
                    $"Too much data of {replica.Name} is waiting for replication (limit "
                    + $"{replica.Services.Raft.UncommittedBytesMax} bytes).");
                break;
            default:
                proposal.Fail(ErrorCode.NotLeader, DescribeLeader());
                break;
        }
    }

    /// <summary>
    /// Proposes a change of the members; the proposal hears of its end. Refusals are answered before this returns. A
    /// change that needs two steps is committed with the first; the leader then takes the second by itself.
    /// </summary>
    public void ProposeChange(Proposal proposal, ConfigurationChange change)
    {
        if (RefuseStopped(proposal))
        {
            return;
        }

        replica.Touch();
        var result = core.ProposeChange(change, out var entry, out var refusal);
        if (result == ProposeResult.Accepted)
        {
            proposal.Place(entry!);
            Proposals.Add(proposal);
            return;
        }

        var code = result switch
        {
            ProposeResult.NotLeader or ProposeResult.Transferring => ErrorCode.NotLeader,
            ProposeResult.NotReady => ErrorCode.LeaderNotAvailable,
            ProposeResult.ChangeInProgress => ErrorCode.TooManyRequests,
            _ => ErrorCode.InvalidArgument,
        };
        proposal.Fail(code, $"Cannot change the replicas of {replica.Name} ({change}): {refusal}");
    }

    /// <summary>
    /// Asks for a read of everything that is committed by now. Refusals are answered before this returns. A replica that
    /// does not lead asks its leader, and then serves the read from its own state machine.
    /// </summary>
    public void RequestRead(PendingRead read)
    {
        if (replica.IsStopped)
        {
            read.Fail(ErrorCode.StorageFailed, $"The replica of {replica.Name} has stopped: {replica.StoppedBecause}");
            return;
        }

        replica.Touch();
        var context = ++_lastRead;
        switch (core.RequestRead(context))
        {
            case ReadRequestResult.Accepted:
                (_reads ??= new ReadQueue()).Add(context, read);
                break;
            case ReadRequestResult.NotReady:
                read.Fail(
                    ErrorCode.LeaderNotAvailable,
                    $"The new leader of {replica.Name} in term {replica.Term} is not ready yet.");
                break;
            case ReadRequestResult.Busy:
                read.Fail(
                    ErrorCode.TooManyRequests,
                    $"Too many reads of {replica.Name} are waiting for a majority (limit "
                    + $"{replica.Services.Raft.ReadsWaitingMax}).");
                break;
            default:
                read.Fail(ErrorCode.NotLeader, DescribeLeader());
                break;
        }
    }

    public void AnswerReads(RaftOutput output)
    {
        foreach (var answer in output.Reads)
        {
            _reads?.OnAnswered(answer, replica.Applied);
        }

        foreach (var context in output.FailedReads)
        {
            _reads?.OnFailed(
                context, $"The leader of {replica.Name} changed or is unreachable (now term {replica.Term}).");
        }
    }

    public void TrimExcess()
    {
        Proposals.TrimExcess();

        // Every replica reads once when its broker starts, and most never do again.
        if (_reads is { IsEmpty: true })
        {
            _reads = null;
        }
    }

    /// <summary>Completes the reads that waited for entries to be applied.</summary>
    public void CompleteReads(LogIndex applied) => _reads?.OnApplied(applied);

    public void ExpireOlderThan(long nowMilliseconds)
    {
        Proposals.ExpireOlderThan(nowMilliseconds);
        _reads?.ExpireOlderThan(nowMilliseconds);
    }

    public void FailAll(ErrorCode code, string message)
    {
        Proposals.FailAll(code, message);
        _reads?.FailAll(code, message);
    }

    private string DescribeLeader() => replica.Leader.IsNone
        ? $"No leader of {replica.Name} is known in term {replica.Term}."
        : $"The leader of {replica.Name} is broker {replica.Leader.Value} in term {replica.Term}.";

    private bool RefuseStopped(Proposal proposal)
    {
        if (replica.IsStopped)
        {
            proposal.Fail(
                ErrorCode.StorageFailed, $"The replica of {replica.Name} has stopped: {replica.StoppedBecause}");
        }

        return replica.IsStopped;
    }
}
