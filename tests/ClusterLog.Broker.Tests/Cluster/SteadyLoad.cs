using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>One producer and one consumer of a topic.</summary>
internal sealed class SteadyLoad : IAsyncDisposable
{
    public const string Topic = "t";

    private readonly DeliveryHistory _history = new();
    private readonly CancellationTokenSource _producing = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
    private readonly CancellationTokenSource _consuming = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
    private readonly ClusterLogClient _client;
    private readonly int _partitions;
    private Task _producer = Task.CompletedTask;
    private Task _consumer = Task.CompletedTask;

    private SteadyLoad(ClusterLogClient client, int partitions) => (_client, _partitions) = (client, partitions);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static async Task<SteadyLoad> StartAsync(ClusterLogClient client, int partitions)
    {
        await client.Admin.CreateTopicAsync(Topic, partitions, replicas: 3, cancellationToken: Cancelled);
        var load = new SteadyLoad(client, partitions);
        load._producer = load.ProduceAsync(load._producing.Token);
        load._consumer = load.ConsumeAsync(load._consuming.Token);
        return load;
    }

    /// <summary>Until so many more are acknowledged.</summary>
    public async Task GoOnAsync(int records)
    {
        for (var target = _history.Acknowledged + records; _history.Acknowledged < target;)
        {
            Assert.False(_producer.IsFaulted, $"{_producer.Exception}");
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancelled);
        }
    }

    public async Task CheckAsync()
    {
        await _producing.CancelAsync();
        await _producer;
        while (_history.Found < _history.Acknowledged && !_consumer.IsCompleted)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancelled);
        }

        await _consuming.CancelAsync();
        await _consumer;
        _history.Check();
    }

    public async ValueTask DisposeAsync()
    {
        await _producing.CancelAsync();
        await _consuming.CancelAsync();
        await Task.WhenAny(Task.WhenAll(_producer, _consumer));
        _producing.Dispose();
        _consuming.Dispose();
    }

    private async Task ProduceAsync(CancellationToken cancellationToken)
    {
        await using var producer = _client.CreateProducer();
        for (var number = 0; !cancellationToken.IsCancellationRequested; number++)
        {
            var value = DeliveryHistory.ValueOf(0, number);
            await producer.EnqueueAsync(
                new ProducerRecord { Topic = Topic, Partition = number % _partitions, Value = value },
                report => _history.OnDelivery(value, report),
                Cancelled);
            await Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System, Cancelled);
        }

        await producer.FlushAsync(Cancelled);
    }

    private async Task ConsumeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var options = new ConsumeOptions { Topic = Topic };
            await foreach (var record in _client.ConsumeAsync(options, cancellationToken))
            {
                _history.OnConsumed(record);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // All was found.
        }
    }
}
