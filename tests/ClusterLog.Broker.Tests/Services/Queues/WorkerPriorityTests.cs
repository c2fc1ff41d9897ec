using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

public sealed class WorkerPriorityTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    [Fact]
    public async Task LowerPriority_UnderASteadyFlow_GetsRecordsOnlyAfterTheHigherOneStops()
    {
        await using var queue = await CreateAsync(broker.Cluster);
        await using var client = broker.Cluster.CreateClient();
        Task<IReadOnlyList<LeasedRecord>>? low = null;
        await using (var high = client.OpenWorker(queue.Name, new() { Priority = 1, Prefetch = 100 }))
        {
            for (var i = 0; i < 20; i++)
            {
                await queue.ProduceAsync($"{i}");
                var records = await high.ReceiveAsync(1, TimeSpan.FromSeconds(30), Cancelled);
                Assert.Equal($"{i}", Values(records));
                await high.AckAsync(records, Cancelled);
                low ??= queue.Worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancelled);
            }
        }

        await queue.ProduceAsync("last");

        Assert.Equal("last", Values(await low!));
    }
}
