using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Connections;

/// <summary>The client's loops lend each other their threads, and borrow the caller's: the application must not notice.</summary>
public sealed class ThreadsTests : IAsyncDisposable
{
    private const int Rounds = 100;
    private const int HangsAfterMs = 60_000;

    private static readonly ProducerOptions AtOnce = new() { Linger = TimeSpan.Zero };

    private readonly FakeCluster _cluster = new();

    public ThreadsTests() => _cluster.AddTopic("t");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Timeout = HangsAfterMs)]
    public async Task AConsumerThatBlocks_HoldsUpNothingElseOfItsConnection()
    {
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer(AtOnce);
        _cluster.AddTopic("other");
        var read = 0;
        await producer.EnqueueAsync(Text.Record("first"), cancellationToken: Cancel);

        await foreach (var _ in client.ConsumeAsync(new ConsumeOptions { Topic = "t", From = StartPosition.Earliest }, Cancel))
        {
            Block(producer.ProduceAsync(new ProducerRecord("other", new byte[1]), Cancel));
            if (++read == Rounds)
            {
                break;
            }

            await producer.EnqueueAsync(Text.Record("next"), cancellationToken: Cancel);
        }

        Assert.Equal(Rounds, _cluster.Topics["other"][0].Records.Count());
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task AHandlerThatBlocks_HoldsUpOnlyItsProducer()
    {
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer(AtOnce);
        await using var other = client.CreateProducer(AtOnce);
        for (var i = 0; i < Rounds; i++)
        {
            await producer.EnqueueAsync(Text.Record("a"), _ => Block(other.ProduceAsync(Text.Record("b"), Cancel)), Cancel);
            await producer.FlushAsync(Cancel);
        }

        Assert.Equal(2 * Rounds, _cluster.Topics["t"][0].Records.Count());
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task ALoneRecord_LeavesWithinTheCall_ButNoHandlerRunsThere()
    {
        await using var client = _cluster.CreateClient();
        await using var producer = client.CreateProducer(AtOnce);
        var (held, sentAtOnce, handledWithin) = (new Lock(), 0, 0);
        for (var i = 0; sentAtOnce < Rounds; i++)
        {
            ValueTask enqueued;
            lock (held)
            {
                enqueued = producer.EnqueueAsync(Text.Record("a"), _ => handledWithin += held.IsHeldByCurrentThread ? 1 : 0, Cancel);
                sentAtOnce += producer.GetStatistics().BatchesSent > i ? 1 : 0;
            }

            await enqueued;
            await producer.FlushAsync(Cancel);
        }

        Assert.Equal(0, handledWithin);
    }

    private static void Block(Task task) => task.Wait(Cancel);
}
