using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>How a broker is asked whose records come one by one.</summary>
public sealed class SparePollTests : QueueTest
{
    private const int OfEach = 20;

    [Fact]
    public async Task Broker_ThatHasGivenOneRecord_GetsTwoPollsThatShareWhatIsWanted()
    {
        await ProduceAsync(1, partitions: 1);
        await using var client = Cluster.CreateClient(new ManualTimeProvider(), TimeSpan.FromHours(1));
        await using var worker = client.OpenWorker("s", new WorkerOptions { Prefetch = OfEach * Partitions });
        await worker.AckAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancelled), Cancelled);
        await Cluster.WaitUntilAsync(() => AskedAfterTheRecord().Length >= 2);
        lock (Cluster.Gate)
        {
            Assert.Equal([OfEach / 2, OfEach / 2], AskedAfterTheRecord().Take(2));
        }

        // Whichever of them gives it.
        for (var value = 1; value < 10; value++)
        {
            await ProduceAsync(1, value, partitions: 1);
            Assert.Equal([value], Values(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancelled)));
        }
    }

    private int[] AskedAfterTheRecord() =>
    [
        .. Subscription.Receives.Where(static asked => asked.Partitions[0].Partitions[0] == 0).Skip(1).Select(static asked => asked.MaxRecords),
    ];
}
