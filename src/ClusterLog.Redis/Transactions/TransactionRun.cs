using ClusterLog.Client;
using ClusterLog.Redis.Keys;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Transactions;

/// <summary>
/// One EXEC. The commands run in order, and the XADDs are stored where the plan has placed them. After the cluster has
/// failed a write, no further one runs. So an entry is not acknowledged or trimmed without those that replace it.
/// </summary>
internal sealed class TransactionRun(RedisSession session, TransactionPlan plan)
{
    private readonly EarlyEntries _early = session.GetState(static _ => new EarlyEntries());

    /// <summary>The trims of XADDs that are still running, by key.</summary>
    private readonly Dictionary<string, Task> _trimming = [];
    private bool _hasFailed;

    public async Task RunAsync()
    {
        session.Reply.Array(plan.Commands.Count);
        session.KeepReply();
        var writes = new Queue<AtomicAppends>(plan.Writes);
        try
        {
            foreach (var (index, queued) in plan.Commands.Index())
            {
                while (writes.TryPeek(out var write) && write.Position == index)
                {
                    await StoreAsync(writes.Dequeue());
                }

                await RunCommandAsync(queued);
                await session.SendPartAsync();
                session.KeepReply();
            }

            await session.Deferred.FinishAsync();
        }
        finally
        {
            await FinishTrimsAsync();
            _early.Clear();
        }
    }

    private static RedisException NotRun() =>
        new("EXECABORT Not run, because another write of the transaction has failed.");

    private static async Task<bool> LacksSpaceAsync(StreamAppend append)
    {
        try
        {
            return await append.Outcome! is [var first, ..] && StreamAppend.LacksSpace(first.Error);
        }
        catch (ClusterLogException error)
        {
            return StreamAppend.LacksSpace(error);
        }
    }

    private async Task StoreAsync(AtomicAppends write)
    {
        await session.Deferred.FinishAsync();
        await FinishTrimsAsync();
        _hasFailed = _hasFailed || !await write.TryStoreAsync(_early);
    }

    private async ValueTask RunCommandAsync(QueuedCommand queued)
    {
        var command = session.LastCommand = queued.Command;
        var writes = command.Has(CommandTraits.Writes | CommandTraits.Deferred);
        try
        {
            if (queued.Append is { } append)
            {
                await AnswerAddAsync(queued, append);
                return;
            }

            // A DEL whose stream is already emptied must finish, and not report that it did not run.
            var hasBegun = queued.Discards.Exists(
                static one => one is { IsDiscarded: true, Outcome.IsCompletedSuccessfully: true });
            if (_hasFailed && writes && !hasBegun)
            {
                throw NotRun();
            }

            await FinishTrimsAsync();
            await (command.Has(CommandTraits.Deferred) ? default : session.Deferred.FinishAsync());
            if (queued.Replacements.Count > 0 && !_hasFailed)
            {
                await KeyCommands.DeleteExceptAsync(
                    session,
                    queued.Arguments,
                    key => queued.Replacements.TryGetValue(key.Name, out var write) && write.TryReplace(key));
                return;
            }

            await command.Handler(session, queued.Arguments);
        }
        catch (Exception error) when (session.CanReplyWith(error))
        {
            // After Redis's own errors, such as BUSYGROUP, a transaction continues.
            _hasFailed |= writes && error is ClusterLogException;
            await session.Deferred.RefuseAsync(error);
        }
    }

    private async ValueTask AnswerAddAsync(QueuedCommand queued, StreamAppend append)
    {
        var key = append.Key;
        session.Names.Add(key.Topic, key.Name);
        session.Defer(append.Outcome is null ? throw NotRun() : append);
        var isStored = _early.TryRemoveFirst(key);
        if (queued.Trims > 0 && (_hasFailed ? await LacksSpaceAsync(append) : isStored))
        {
            // It follows an earlier XDEL or trim of its stream, and runs together with the trims of other streams.
            await session.Deferred.FinishAsync();
            await _trimming.GetValueOrDefault(key.Name, Task.CompletedTask);
            _trimming[key.Name] = TrimAsync(key, _early.Spare(key, queued.Rule), queued.Trims);
        }
    }

    private async Task TrimAsync(StreamKey key, TrimRule rule, int commands)
    {
        // The entries are stored, so an error would make the client add them twice. The next XADD trims again.
        await ApplyAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task ApplyAsync()
        {
            if (await session.FindAsync(key) is { } stream)
            {
                await rule.ApplyAsync(stream.Log, commands, session.Closing);
            }
        }
    }

    private async ValueTask FinishTrimsAsync()
    {
        if (_trimming.Count > 0)
        {
            await Task.WhenAll(_trimming.Values);
            _trimming.Clear();
        }
    }
}
