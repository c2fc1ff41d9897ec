using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace ClusterLog.DotNextRaft;

/// <summary>
/// DotNext's log, flushed before an append returns, so that a committed entry is on a majority of disks as in ClusterLog.
/// Takes no snapshots.
/// </summary>
internal sealed class DurableLog(WriteAheadLog.Options options)
    : WriteAheadLog(options, IStateMachine.CreateNoOp(int.MaxValue)), IAuditTrail<IRaftLogEntry>
{
    private readonly SemaphoreSlim _flushing = new(1);
    private long _appends;
    private long _flushedAppends;

    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        var index = await AppendAsync(entry, token);
        await FlushAppendedAsync(token);
        return index;
    }

    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        var isHeartbeat = entries.RemainingCount == 0;
        await AppendAsync(entries, startIndex, skipCommitted, token);
        if (!isHeartbeat)
        {
            await FlushAppendedAsync(token);
        }
    }

    // A commit can wait for a flush, too.
    async ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token)
    {
        await _flushing.WaitAsync(token);
        try
        {
            return await CommitAsync(endIndex, token);
        }
        finally
        {
            _flushing.Release();
        }
    }

    /// <summary>Group commit, one flush at a time: concurrent calls of FlushAsync crash the process.</summary>
    private async Task FlushAppendedAsync(CancellationToken token)
    {
        var append = Interlocked.Increment(ref _appends);
        await _flushing.WaitAsync(token);
        try
        {
            if (_flushedAppends < append)
            {
                var covered = Interlocked.Read(ref _appends);
                await FlushAsync(CancellationToken.None);
                _flushedAppends = covered;
            }
        }
        finally
        {
            _flushing.Release();
        }
    }
}
