using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>
/// Sends numbered messages through a gateway and consumes them, moving to a random broker after each error and every 30 seconds.
/// Consumers refuse one delivery in 50, which must come again.
/// </summary>
internal sealed class GatewayWork(RunContext run, IQueueClient client, int brokers)
{
    private const int DrainSecondsMax = 150;

    private readonly ConcurrentDictionary<string, bool> _isConfirmed = new();
    private readonly ConcurrentDictionary<string, int> _accepted = new();
    private long _sent;
    private long _deliveries;

    private int BatchSize { get; init; } = 10;

    /// <summary>Between one sender's batches. Null gives each of four senders a quarter of the native rate.</summary>
    private TimeSpan? Interval { get; init; }

    private IEnumerable<string> Missing => _isConfirmed.Where(one => one.Value && !_accepted.ContainsKey(one.Key)).Select(static one => one.Key);

    public static IEnumerable<IWorkload> Start(RunContext run, GatewayTargets targets) =>
        new IQueueClient[] { new AmqpQueueClient(targets, $"{run.Name}.amqp"), new SqsQueueClient(targets, $"{run.Name}-sqs".Replace('.', '-')) }
            .Select(client => new AdminWork(run, client.Protocol, (_, finishing, token) => new GatewayWork(run, client, targets.Brokers.Count).RunAsync(finishing, token)));

    /// <summary>Two senders of one 16 MiB message every four seconds each.</summary>
    public static IWorkload StartLarge(RunContext run, GatewayTargets targets)
    {
        var client = new AmqpQueueClient(targets, $"{run.Name}.large", isLarge: true);
        var work = new GatewayWork(run, client, targets.Brokers.Count)
        {
            BatchSize = 1,
            Interval = TimeSpan.FromSeconds(4),
        };
        return new AdminWork(run, client.Protocol, (_, finishing, token) => work.RunAsync(finishing, token));
    }

    public async Task RunAsync(CancellationToken finishing, CancellationToken cancellationToken)
    {
        await RetryAsync(0, client.DeclareAsync, finishing);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var receiving = Task.WhenAll(Enumerable.Range(1, 3).Select(who => RetryAsync(who, (broker, token) => client.ReceiveAsync(broker, Accept, token), stop.Token)));
        await Task.WhenAll(Enumerable.Range(4, 2).Select(who =>
            RetryAsync(who, (broker, token) => client.SendAsync(broker, BatchesAsync(token), body => _isConfirmed[body] = true, token), finishing)));
        for (var seconds = 0; seconds < DrainSecondsMax && Missing.Any() && !stop.IsCancellationRequested; seconds++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), run.Time, CancellationToken.None);
        }

        await stop.CancelAsync();
        await receiving;
        run.History.Write(RunFunctions.Gateway, null, Outcome.Ok, new GatewayAudit(
            client.Protocol, _isConfirmed.Count(static one => one.Value), _accepted.Sum(static one => one.Value - 1),
            [.. Missing], [.. _accepted.Keys.Except(_isConfirmed.Keys)])
        {
            Disordered = [.. client.Misordered.Select(static body => $"{body} overtook an earlier one of its key")],
        });
    }

    private bool Accept(string body) => Interlocked.Increment(ref _deliveries) % 50 != 0 && _accepted.AddOrUpdate(body, 1, static (_, count) => count + 1) > 0;

    private async IAsyncEnumerable<string[]> BatchesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var interval = Interval ?? TimeSpan.FromSeconds(Math.Max(0.001, 4.0 * BatchSize / run.Settings.Rate));
        using var timer = new PeriodicTimer(interval, run.Time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            string[] batch = [.. Enumerable.Range(0, BatchSize).Select(_ => $"{Interlocked.Increment(ref _sent)}")];
            Array.ForEach(batch, body => _isConfirmed[body] = false);
            yield return batch;
        }
    }

    public Task RetryAsync(int who, Func<int, CancellationToken, Task> attempt, CancellationToken stop) =>
        GatewayRetry.RunAsync(run, client.Protocol, who, brokers, attempt, stop);
}
