using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Transactions;

/// <summary>Tells a transaction's participants that it has opened or ended. Every step is idempotent. Thread safe.</summary>
internal sealed class TransactionDriver(ParticipantLink link, IShards shards, TimeProvider time) : IAsyncDisposable
{
    /// <summary>How long one call retries. The client, or the coordinator's leader, then calls again.</summary>
    private const int RoundMs = 3_000;

    /// <summary>More at once would exceed the pending requests of a peer, and time out behind each other.</summary>
    private const int ConcurrentMax = 1_000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<(GroupId Coordinator, long Number), Task<bool>> _finishing = [];
    private readonly CancellationTokenSource _stopping = new();

    public ParticipantLink Link => link;

    /// <summary>Sends a command to some participants, and retries transient failures.</summary>
    public async Task<TransactionResult[]> SendAsync(
        IEnumerable<GroupId> participants, ParticipantCommand command, CancellationToken cancellationToken)
    {
        List<TransactionResult> results = [];
        foreach (var chunk in participants.Chunk(ConcurrentMax))
        {
            results.AddRange(await SendAtOnceAsync(chunk, command, cancellationToken));
        }

        return [.. results];
    }

    /// <summary>
    /// On any broker: logs participants at the coordinator, and then opens the transaction on them. Retries transient
    /// failures.
    /// </summary>
    public async Task<TransactionResult> EnlistAsync(
        GroupId coordinator, TransactionCommand add, CancellationToken cancellationToken)
    {
        var deadline = time.GetMilliseconds() + RoundMs;
        var answer = await link.AddAsync(new(coordinator, add), cancellationToken);
        while (ErrorCodes.IsTransient(answer.Error) && time.GetMilliseconds() < deadline)
        {
            await Task.Delay(RetryPause, time, cancellationToken);
            answer = await link.AddAsync(new(coordinator, add), cancellationToken);
        }

        if (answer.Error != ErrorCode.None)
        {
            return new(answer.Error, answer.Message);
        }

        var open = new ParticipantCommand(add.Producer with { Id = add.Argument }, answer.Number, IsCommitted: null);
        var results = await SendAsync(add.Participants, open, cancellationToken);
        return Array.Find(results, static result => result.Error != ErrorCode.None);
    }

    /// <summary>Completes the id's decided transaction, if it has one. Concurrent calls share the work. False if that must be tried again.</summary>
    public Task<bool> FinishAsync(GroupId coordinator, TransactionState state)
    {
        if (state.Active is not { IsCommitted: not null } decided)
        {
            return Task.FromResult(true);
        }

        lock (_finishing)
        {
            return _stopping.IsCancellationRequested ? Task.FromResult(false)
                : _finishing.TryGetValue((coordinator, decided.Number), out var running) ? running
                : _finishing[(coordinator, decided.Number)] = RunAsync(coordinator, state.Id, decided, _stopping.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task running;
        lock (_finishing)
        {
            running = Task.WhenAll(_finishing.Values);
        }

        await running;
        _stopping.Dispose();
    }

    private async Task<bool> RunAsync(GroupId coordinator, string id, ActiveTransaction decided, CancellationToken cancellationToken)
    {
        try
        {
            // Off the coordinator's shard, and out of the lock.
            await Task.Yield();
            var results = await SendAsync(decided.Participants, decided.Command, cancellationToken);
            var complete = new TransactionWork<TransactionCommand>(coordinator, new(TransactionVerb.Complete, id, Argument: decided.Number))
            {
                DeadlineMilliseconds = time.GetMilliseconds() + RoundMs,
            };

            // Nobody waits for this entry. The next transaction is logged behind it, and the coordinator calls again if it is lost.
            return results.All(static result => result.Error is ErrorCode.None or ErrorCode.UnknownPartition)
                && shards.Post(coordinator, complete);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            lock (_finishing)
            {
                _finishing.Remove((coordinator, decided.Number));
            }
        }
    }

    private Task<TransactionResult[]> SendAtOnceAsync(
        GroupId[] participants, ParticipantCommand command, CancellationToken cancellationToken)
    {
        var deadline = time.GetMilliseconds() + RoundMs;
        return Task.WhenAll(participants.Select(async participant =>
        {
            var result = await link.SendAsync(participant, command, cancellationToken);
            while (ErrorCodes.IsTransient(result.Error) && time.GetMilliseconds() < deadline)
            {
                await Task.Delay(RetryPause, time, cancellationToken);
                result = await link.SendAsync(participant, command, cancellationToken);
            }

            return result;
        }));
    }
}
