using System.Collections.Concurrent;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads.Recreation;

/// <summary>
/// Producers, a consumer, group members and a worker that keep running while their topic is deleted and re-created. Nobody tells them.
/// One that fails with an error is reopened on the same client, as an application would do; one that silently skips or drops records
/// shows in <see cref="Acknowledged"/> and <see cref="Received"/>.
/// </summary>
internal sealed class SurvivingClients : IAsyncDisposable
{
    private const string Consumer = "consumer";
    private const string Group = "group";
    private const string Queue = "queue";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<long> _acknowledged = [];
    private readonly ConcurrentQueue<(string By, long Value)> _received = [];
    private readonly RunContext _run;
    private readonly string _name;
    private readonly Task[] _clients;
    private long _lastSent;
    private long _sentBefore;
    private int _burst;

    /// <param name="name">The name of the topic, its group and its subscription.</param>
    public SurvivingClients(RunContext run, string name)
    {
        (_run, _name) = (run, name);
        Func<ClusterLogClient, CancellationToken, Task>[] clients =
            [ProduceAsync, ProduceAsync, ConsumeAsync, JoinAsync, JoinAsync, WorkAsync];
        _clients = [.. clients.Select((process, number) => Task.Run(() => RunAsync(number, process)))];
    }

    /// <summary>Starts a generation: from now on only values that are yet to be sent count.</summary>
    /// <param name="burst">How many records to send at once.</param>
    public void Begin(int burst)
    {
        _acknowledged.Clear();
        _received.Clear();
        _sentBefore = Interlocked.Read(ref _lastSent);
        Volatile.Write(ref _burst, burst);
    }

    public long[] Acknowledged() => [.. _acknowledged.Where(value => value > _sentBefore)];

    public Dictionary<string, long[]> Received()
    {
        var received = _received.Distinct().ToLookup(static record => record.By, static record => record.Value);
        return new() { [Consumer] = [.. received[Consumer]], [Group] = [.. received[Group]], [Queue] = [.. received[Queue]] };
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_clients);
        _stopping.Dispose();
    }

    private async Task RunAsync(int number, Func<ClusterLogClient, CancellationToken, Task> process)
    {
        await using var client = _run.NewClient($"survivor-{number}", Patience);
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await process(client, _stopping.Token);
                return;
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                // The load ends.
            }
            catch (ClusterLogException)
            {
                // An error is a correct reaction to a deleted topic.
                await Task.Delay(4 * Pause, _run.Time, CancellationToken.None);
            }
        }
    }

    private async Task ProduceAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        await using var producer = client.CreateProducer(new ProducerOptions { DeliveryTimeout = Patience });
        while (true)
        {
            for (var left = 1 + Interlocked.Exchange(ref _burst, 0); left > 0; left--)
            {
                var value = Interlocked.Increment(ref _lastSent);
                await producer.EnqueueAsync(Payload.KeyedRecord(_name, value), report => OnDelivered(value, report), cancellationToken);
            }

            await Task.Delay(Pause, _run.Time, cancellationToken);
        }
    }

    private void OnDelivered(long value, DeliveryReport report)
    {
        if (report.Error is null)
        {
            _acknowledged.Enqueue(value);
        }
    }

    private async Task ConsumeAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        await foreach (var record in client.ConsumeAsync(new ConsumeOptions { Topic = _name }, cancellationToken))
        {
            _received.Enqueue((Consumer, Payload.Read(record)));
        }
    }

    private async Task JoinAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        await using var member = client.JoinGroup(new GroupConsumerOptions
        {
            Group = _name,
            Topics = [_name],
            SessionTimeout = Patience,
            HeartbeatInterval = TimeSpan.FromSeconds(1),
        });
        await foreach (var record in member.ConsumeAsync(cancellationToken))
        {
            _received.Enqueue((Group, Payload.Read(record)));
        }
    }

    private async Task WorkAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        await using var worker = client.OpenWorker(_name);
        while (true)
        {
            var tasks = await worker.ReceiveAsync(500, Patience, cancellationToken);
            foreach (var task in tasks)
            {
                _received.Enqueue((Queue, Payload.Read(task.Record)));
            }

            // Holding the leases lets some acks arrive after the topic was re-created.
            await Task.Delay(4 * Pause, _run.Time, cancellationToken);
            await worker.AckAsync(tasks, cancellationToken);
        }
    }
}
