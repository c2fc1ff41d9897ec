using System.Globalization;
using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>A subscription that lasts as long as a benchmark, and the two ways to work for it.</summary>
internal sealed class BenchSubscription : IAsyncDisposable
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);

    private readonly CommandContext _context;
    private readonly ICluster _cluster;
    private readonly string _name;

    private BenchSubscription(CommandContext context, ICluster cluster, string name) => (_context, _cluster, _name) = (context, cluster, name);

    /// <summary>Creates it.</summary>
    public static async Task<BenchSubscription> CreateAsync(
        CommandContext context, ICluster cluster, string topic, StartPosition from, CancellationToken cancellationToken)
    {
        var name = string.Create(
            CultureInfo.InvariantCulture, $"bench-{context.Time.GetUtcNow().ToUnixTimeMilliseconds()}-{context.RandomSeed}");
        await cluster.CreateSubscriptionAsync(name, topic, new SubscriptionOptions { From = from }, cancellationToken);
        return new BenchSubscription(context, cluster, name);
    }

    /// <summary>Has handlers work until cancelled, and then completes. They tell of each record as they get it.</summary>
    public Task HandleAsync(int workers, Action<ConsumedRecord> onRecord, CancellationToken cancellationToken) => _cluster.WorkAsync(
        _name,
        (task, _) =>
        {
            onRecord(task.Record);
            return Task.CompletedTask;
        },
        new WorkerOptions { Workers = workers },
        cancellationToken);

    /// <summary>Works by hand until cancelled, and then completes. Tells of each record once it is acknowledged.</summary>
    public async Task ReceiveAsync(int workers, int batch, int prefetch, Action<ConsumedRecord> onRecord, CancellationToken cancellationToken)
    {
        await using var worker = _cluster.OpenWorker(
            _name, new WorkerOptions { InFlightMax = (2 * workers * batch) + (4 * prefetch), Prefetch = prefetch });
        var options = new ParallelOptions { MaxDegreeOfParallelism = workers, CancellationToken = cancellationToken };
        try
        {
            await Parallel.ForAsync(0, workers, options, async (_, ending) =>
            {
                while (!ending.IsCancellationRequested)
                {
                    var tasks = await worker.ReceiveAsync(batch, Wait, ending);
                    await worker.AckAsync(tasks, ending);
                    foreach (var task in tasks)
                    {
                        onRecord(task.Record);
                    }
                }
            });
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The end that was asked for.
        }
    }

    /// <summary>Whether all records that the topic still has are done.</summary>
    public async ValueTask<bool> IsDoneAsync(CancellationToken cancellationToken)
    {
        var subscription = await _cluster.DescribeSubscriptionAsync(_name, cancellationToken);
        return subscription.Unanswered.Count == 0 && subscription.Partitions.All(static one => one.LowWatermark >= one.HighWatermark);
    }

    /// <summary>Deletes it, and the topic that brokers have made for its dead letters. What fails is a warning.</summary>
    public async ValueTask DisposeAsync()
    {
        var (left, deadLetters) = ($"subscription {_name}", $"{_name}.dead");
        try
        {
            await _cluster.DeleteSubscriptionAsync(_name, CancellationToken.None);
            left = $"topic {deadLetters}";
            await _cluster.DeleteTopicAsync(deadLetters, CancellationToken.None);
        }
        catch (ClusterLogException e)
        {
            await _context.Console.Error.WriteLineAsync(
                $"warning: Could not delete the temporary {left}: {PrintableText.Escape(e.Message)}");
        }
    }
}
