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
    private readonly Dictionary<(GroupId Coordinator, long Number), Task> _checking = [];
    private readonly HashSet<Task> _reporting = [];
    private readonly CancellationTokenSource _stopping = new();

    public ParticipantLink Link => link;

    /// <summary>Sends a command to some participants, and retries transient failures.</summary>
    public Task<TransactionResult[]> SendAsync(
        IEnumerable<GroupId> participants, ParticipantCommand command, CancellationToken cancellationToken) =>
        SendAsync(participants.Select(group => new ParticipantRequest(group, command)), cancellationToken);

    /// <summary>
    /// On any broker: logs participants at the coordinator, and then opens the transaction on them. Retries transient
    /// failures. Does not wait if the previous commit has just opened it on them.
    /// </summary>
    public async Task<TransactionResult> EnlistAsync(
        GroupId coordinator, TransactionCommand add, CancellationToken cancellationToken)
    {
        var producer = add.Producer with { Id = add.Argument };
        if (add.Participants.All(group => link.Openings.Remove(group, producer)))
        {
            ReportUse(new(coordinator, add));
            return default;
        }

        var answer = await AddAsync(new(coordinator, add), cancellationToken);
        if (answer.Error != ErrorCode.None)
        {
            return new(answer.Error, answer.Message);
        }

        var open = new ParticipantCommand(producer, answer.Number, IsCommitted: null);
        var results = await SendAsync(add.Participants, open, cancellationToken);
        return Array.Find(results, static result => result.Error != ErrorCode.None);
    }

    /// <summary>
    /// Completes the id's decided transaction, if it has one, and opens the one that is chained to it. Concurrent calls
    /// share the work. False if that must be tried again.
    /// </summary>
    public Task<bool> FinishAsync(GroupId coordinator, TransactionState state)
    {
        if (state.Active is not { } active || !active.IsEnding())
        {
            return Task.FromResult(true);
        }

        var key = (coordinator, LatestDecided(active));
        lock (_finishing)
        {
            return _stopping.IsCancellationRequested ? Task.FromResult(false)
                : _finishing.TryGetValue(key, out var running) ? running
                : _finishing[key] = RunAsync(coordinator, state.Id, active, _stopping.Token);
        }
    }

    /// <summary>
    /// Asks the participants of an offered transaction whether it is used. If so, it logs the Add that has not arrived,
    /// and otherwise withdraws the offer. Concurrent calls share the work.
    /// </summary>
    public Task CheckOfferAsync(GroupId coordinator, TransactionState state)
    {
        var key = (coordinator, state.Active!.Number);
        lock (_finishing)
        {
            if (!_stopping.IsCancellationRequested && !_checking.ContainsKey(key))
            {
                _checking[key] = RunCheckAsync(coordinator, state, _stopping.Token);
            }

            return _checking.GetValueOrDefault(key, Task.CompletedTask);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task running;
        lock (_finishing)
        {
            running = Task.WhenAll([.. _finishing.Values, .. _checking.Values, .. _reporting]);
        }

        await running;
        _stopping.Dispose();
    }

    private static long LatestDecided(ActiveTransaction active) =>
        active.IsCommitted is null ? active.Follows : active.Number;

    private static bool IsInUse(TransactionResult result) => result.Error == TransactionResult.InUse.Error;

    private static bool IsDone(TransactionResult result) =>
        result.Error is ErrorCode.None or ErrorCode.UnknownPartition;

    private async Task<AddAnswer> AddAsync(AddQuestion question, CancellationToken cancellationToken)
    {
        var deadline = time.GetMilliseconds() + RoundMs;
        var answer = await link.AddAsync(question, cancellationToken);
        while (ErrorCodes.IsTransient(answer.Error) && time.GetMilliseconds() < deadline)
        {
            await Task.Delay(RetryPause, time, cancellationToken);
            answer = await link.AddAsync(question, cancellationToken);
        }

        return answer;
    }

    // No outcome depends on this Add. If it is lost, a commit still reaches the participants, and so does a check.
    private void ReportUse(AddQuestion question)
    {
        lock (_finishing)
        {
            _reporting.RemoveWhere(static task => task.IsCompleted);
            if (!_stopping.IsCancellationRequested && _reporting.Count < ConcurrentMax)
            {
                _reporting.Add(ReportUseAsync(question, _stopping.Token));
            }
        }
    }

    private async Task ReportUseAsync(AddQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            await AddAsync(question, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The broker is stopping.
        }
    }

    private async Task<bool> RunAsync(
        GroupId coordinator, string id, ActiveTransaction active, CancellationToken cancellationToken)
    {
        var number = LatestDecided(active);
        try
        {
            // Off the coordinator's shard, and out of the lock.
            await Task.Yield();
            var command = active.Command;
            var requests = active.Participants.Select(group => new ParticipantRequest(group, command, active.Follows));
            var results = await SendAsync(requests, cancellationToken);
            if (command.IsWithdrawal && results.Any(IsInUse))
            {
                // The producer has used it, and other participants may have ended it already.
                Post(coordinator, new(TransactionVerb.ForceAbort, id, Argument: number));
                return false;
            }

            // Nobody waits for this entry. The next transaction is logged behind it, and the coordinator calls again if it is lost.
            return results.All(IsDone) && Post(coordinator, new(TransactionVerb.Complete, id, Argument: number));
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            lock (_finishing)
            {
                _finishing.Remove((coordinator, number));
            }
        }
    }

    private async Task RunCheckAsync(GroupId coordinator, TransactionState state, CancellationToken cancellationToken)
    {
        var offer = state.Active!;
        try
        {
            // Off the coordinator's shard, and out of the lock.
            await Task.Yield();
            var question = offer.Command with { IsWithdrawal = true };
            var results = await SendAsync(offer.Participants, question, cancellationToken);
            var used = offer.Participants.Where((_, index) => IsInUse(results[index])).ToArray();
            if (used.Length > 0)
            {
                var add = new TransactionCommand(TransactionVerb.Add, state.Id, state.Producer, offer.Producer.Id);
                Post(coordinator, add with { Participants = [.. used] });
            }
            else if (results.All(IsDone))
            {
                Post(coordinator, new(TransactionVerb.Withdraw, state.Id, Argument: offer.Number));
            }
        }
        catch (OperationCanceledException)
        {
            // The broker is stopping.
        }
        finally
        {
            lock (_finishing)
            {
                _checking.Remove((coordinator, offer.Number));
            }
        }
    }

    private bool Post(GroupId coordinator, TransactionCommand command)
    {
        var deadline = time.GetMilliseconds() + RoundMs;
        var work = new TransactionWork<TransactionCommand>(coordinator, command) { DeadlineMilliseconds = deadline };
        return shards.Post(coordinator, work);
    }

    private async Task<TransactionResult[]> SendAsync(
        IEnumerable<ParticipantRequest> requests, CancellationToken cancellationToken)
    {
        List<TransactionResult> results = [];
        foreach (var chunk in requests.Chunk(ConcurrentMax))
        {
            results.AddRange(await SendAtOnceAsync(chunk, cancellationToken));
        }

        return [.. results];
    }

    private Task<TransactionResult[]> SendAtOnceAsync(
        ParticipantRequest[] requests, CancellationToken cancellationToken)
    {
        var deadline = time.GetMilliseconds() + RoundMs;
        return Task.WhenAll(requests.Select(async request =>
        {
            var result = await link.SendAsync(request, cancellationToken);
            while (ErrorCodes.IsTransient(result.Error) && time.GetMilliseconds() < deadline)
            {
                await Task.Delay(RetryPause, time, cancellationToken);
                result = await link.SendAsync(request, cancellationToken);
            }

            return result;
        }));
    }
}
