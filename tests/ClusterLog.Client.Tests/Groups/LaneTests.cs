using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>A member whose client also produces.</summary>
public sealed class LaneTests : GroupTest
{
    [Fact(Timeout = 30_000)]
    public async Task Member_WhoseClientHasBatchesWaitingForEveryBroker_ReachesItsCoordinator()
    {
        await using var client = Cluster.CreateClient(requestTimeout: TimeSpan.FromMinutes(5), requestsInFlightMax: 1);
        await using var producer = client.CreateProducer();
        await Task.WhenAll(Enumerable.Range(0, Partitions).Select(ProduceAsync));
        await using var consumer = client.JoinGroup(Options with { CommitMode = CommitMode.Manual });
        await using var records = consumer.ConsumeAsync(Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await records.MoveNextAsync());
        var record = records.Current;

        // The batches fill the request window of each broker.
        var gate = new TaskCompletionSource();
        Cluster.ProduceGate = gate.Task;
        var producing = Task.WhenAll(Enumerable.Range(0, Partitions).Select(ProduceAsync));
        try
        {
            await Cluster.WaitUntilAsync(() => Cluster.ReceivedProduces == 2 * Partitions);
            await consumer.CommitAsync(record, Cancelled);
            Assert.Equal(record.Offset.Value + 1, Group.OffsetOf(record.Partition));
        }
        finally
        {
            gate.SetResult();
        }

        await producing;

        async Task ProduceAsync(int partition) => await producer.ProduceAsync(Text.Record("v", partition), Cancelled);
    }
}
