using System.Globalization;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>What tests of workers share: three fake brokers, and a subscription <c>s</c> to a topic of three partitions, one at each.</summary>
public abstract class QueueTest : IAsyncDisposable
{
    protected const int Partitions = 3;

    private protected QueueTest()
    {
        Cluster = new FakeCluster(3);
        Topic = Cluster.AddTopic("t", Partitions);
        Subscription = Cluster.Subscriptions["s"] = new FakeSubscription(
            new CreateSubscriptionRequest("s", "t", [], [new("dead.letter.topic", "s.dead")], 0));
        Client = Cluster.CreateClient();
    }

    protected static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private protected FakeCluster Cluster { get; }

    private protected FakePartition[] Topic { get; }

    private protected FakeSubscription Subscription { get; }

    protected ClusterLogClient Client { get; }

    private protected IEnumerable<(int Partition, SettledItem Item)> Settled
    {
        get
        {
            lock (Cluster.Gate)
            {
                return [.. Subscription.Settles.SelectMany(static one => one.Items.Select(item => (one.Partition, item)))];
            }
        }
    }

    public virtual async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Records with the values first, first + 1, ..., one after the other to each partition.</summary>
    protected async Task ProduceAsync(int count, int first = 0, int partitions = Partitions)
    {
        await using var producer = Client.CreateProducer();
        for (var i = first; i < first + count; i++)
        {
            await producer.EnqueueAsync(Text.Record($"{i}", i % partitions), report => Assert.Null(report.Error), Cancelled);
        }

        await producer.FlushAsync(Cancelled);
        Cluster.SignalChange();
    }

    protected static async Task<List<LeasedRecord>> ReceiveAllAsync(Worker worker, int count)
    {
        var records = new List<LeasedRecord>();
        while (records.Count < count)
        {
            // Each broker is asked for its part, and the records may be with one.
            records.AddRange(await worker.ReceiveAsync(count * Partitions, cancellationToken: Cancelled));
        }

        return records;
    }

    private protected Task WaitForAckedAsync(int count) => Cluster.WaitUntilAsync(
        () => Enumerable.Range(0, Partitions).Sum(partition => Subscription.Queue(partition).Acked.Count) == count);

    protected static int Value(LeasedRecord record) => int.Parse(Text.Value(record.Record)!, CultureInfo.InvariantCulture);

    protected static IEnumerable<int> Values(IEnumerable<LeasedRecord> records) => records.Select(Value);
}
