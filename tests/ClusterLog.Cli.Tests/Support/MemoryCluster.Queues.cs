using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Support;

internal sealed partial class MemoryCluster
{
    public SchemaAdmin Schemas => throw new NotSupportedException("Schemas need a real broker.");

    public RecordLog GetLog(string topic, int partition) => throw new NotSupportedException("Ids need a real broker.");

    public DelayAdmin Delays => throw new NotSupportedException("Delays need a real broker.");

    public LinkAdmin Links => throw new NotSupportedException("Links need a real broker.");

    /// <summary>The records that workers are done with, in that order.</summary>
    public List<ConsumedRecord> Acked { get; } = [];

    /// <summary>The dead letters that are left, of every subscription; a test puts them here.</summary>
    public List<ConsumedRecord> DeadLetters { get; } = [];

    /// <summary>How the last worker was opened.</summary>
    public WorkerOptions? WorkerOptions { get; private set; }

    /// <summary>What was redriven last.</summary>
    public RedriveOptions? RedriveOptions { get; private set; }

    public IWorker OpenWorker(string subscription, WorkerOptions options)
    {
        WorkerOptions = options;
        return new MemoryWorker(this, FindSubscription(subscription).Topic);
    }

    public async Task WorkAsync(
        string subscription, Func<LeasedRecord, CancellationToken, Task> handler, WorkerOptions options, CancellationToken cancellationToken)
    {
        WorkerOptions = options;
        try
        {
            await foreach (var record in ConsumeAsync(new ConsumeOptions { Topic = FindSubscription(subscription).Topic }, cancellationToken))
            {
                await handler(new LeasedRecord(record, 1, 1, 0), cancellationToken);
                Acked.Add(record);
            }
        }
        catch (OperationCanceledException)
        {
            // As the client does, it completes.
        }
    }

    public Task<IReadOnlyList<DeadLetterSummary>> ListDeadLettersAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<DeadLetterSummary>>(
            [.. Subscriptions.Keys.Select(name => new DeadLetterSummary(name, $"{name}.dead", DeadLetters.Count))]);

    public Task<IReadOnlyList<GroupDeadLetterSummary>> ListGroupDeadLettersAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<GroupDeadLetterSummary>>([]);

    public Task<string> FindLetterSourceAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(name);

    public IAsyncEnumerable<ConsumedRecord> ReadDeadLettersAsync(string subscription, CancellationToken cancellationToken) =>
        DeadLetters.ToAsyncEnumerable();

    public Task<RedriveResult> RedriveAsync(string subscription, RedriveOptions options, CancellationToken cancellationToken)
    {
        RedriveOptions = options;
        var count = DeadLetters.RemoveAll(options.Selects);
        return Task.FromResult(new RedriveResult(count, options.Copies ? 0 : DeadLetters.Count) { Held = HeldLetters });
    }

    public List<RedriveJob> Redrives { get; } = [];

    public Task<RedriveJob> StartRedriveAsync(
        string subscription, RedriveOptions options, CancellationToken cancellationToken)
    {
        Redrives.Add(new(subscription, Redrives.Count + 1, RedriveState.Queued, DeadLetters.Count, 0, 0)
        {
            Rate = options.Rate,
        });
        return Task.FromResult(Redrives[^1]);
    }

    public Task<IReadOnlyList<RedriveJob>> ListRedrivesAsync(
        string? subscription, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<RedriveJob>>([.. Redrives]);

    public Task<RedriveJob> CancelRedriveAsync(string subscription, long id, CancellationToken cancellationToken) =>
        Task.FromResult(Redrives[(int)id - 1] = Redrives[(int)id - 1] with { State = RedriveState.Cancelled });

    public Task<RedriveJob> CancelRedriveAsync(
        string subscription, RedriveJob job, CancellationToken cancellationToken) =>
        CancelRedriveAsync(subscription, job.Id, cancellationToken);

    public long HeldLetters { get; set; }

    public Task<long> CountHeldLettersAsync(string subscription, CancellationToken cancellationToken) =>
        Task.FromResult(HeldLetters);

    public Task<long> PurgeDeadLettersAsync(string subscription, CancellationToken cancellationToken) =>
        Task.FromResult((long)DeadLetters.RemoveAll(static _ => true));
}
