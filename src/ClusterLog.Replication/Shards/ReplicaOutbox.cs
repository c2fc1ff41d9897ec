using ClusterLog.Raft;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Submits a core's writes to the WAL and sends its messages, holding back those that depend on a write until it is durable.
/// Runs on the replica's shard.
/// </summary>
/// <param name="isIdentityUnwritten">Whether the log's hard state still names an earlier replica.</param>
internal sealed class ReplicaOutbox(Replica replica, RaftCore core, ProposalQueue proposals, bool isIdentityUnwritten)
{
    /// <summary>Outputs whose token the disk has not confirmed, oldest first. Bounded by the core's byte windows.</summary>
    private readonly Queue<PendingWrite> _pendingWrites = new();

    /// <summary>The messages that wait with them, in the same order. Invariant: as many as their counts add up to.</summary>
    private readonly Queue<RaftMessage> _pendingMessages = new();

    private bool _isIdentityUnwritten = isIdentityUnwritten;

    public void Send(RaftMessage message) => replica.Services.Peers.Send(message.To, replica.Group, message);

    public void AwaitDisk(RaftOutput output, WalSubmission submission)
    {
        if (output.Token is not { } token)
        {
            return;
        }

        // The first write of an identity that took over another's log says whose log it is from now on.
        var hardState = output.HardState ?? (_isIdentityUnwritten ? core.PendingHardState : null);
        var writes = hardState is not null || output.Snapshot is not null || output.Entries.Count > 0;
        var pending = new PendingWrite(token, output.MessagesAfterDurable.Count, writes);
        foreach (var message in output.MessagesAfterDurable)
        {
            _pendingMessages.Enqueue(message);
        }

        if (writes)
        {
            _isIdentityUnwritten = false;
            var maySyncLater = replica.Machine.MaySyncLater(output.Entries);
            submission.Add(new GroupWrite(replica.Group, hardState, output.Entries, token, replica, output.Snapshot, maySyncLater));
            _pendingWrites.Enqueue(pending);
        }
        else if (_pendingWrites.Count > 0)
        {
            _pendingWrites.Enqueue(pending);
        }
        else
        {
            Release(pending);
        }
    }

    /// <summary>Step 11: one write is on disk; the core counts it and what waited for it leaves.</summary>
    public void OnDurable(DurableToken written)
    {
        while (_pendingWrites.TryDequeue(out var pending))
        {
            Release(pending);
            if (pending.Token == written)
            {
                break;
            }
        }

        // Outputs that wrote nothing of their own waited only for what is now durable.
        while (_pendingWrites.TryPeek(out var next) && !next.IsSubmitted)
        {
            Release(_pendingWrites.Dequeue());
        }
    }

    public void TrimExcess()
    {
        _pendingWrites.TrimIfGrown();
        _pendingMessages.TrimIfGrown();
    }

    private void Release(PendingWrite pending)
    {
        core.Durable(pending.Token);
        for (var i = 0; i < pending.MessageCount; i++)
        {
            Send(_pendingMessages.Dequeue());
        }

        if (replica.Leads && pending.Token.Term == core.Term)
        {
            proposals.OnDurable(pending.Token.LastIndex);
        }
    }
}
