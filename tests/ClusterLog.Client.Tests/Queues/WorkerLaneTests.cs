using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>A worker whose client also produces.</summary>
public sealed class WorkerLaneTests : QueueTest
{
    [Fact(Timeout = 30_000)]
    public async Task Worker_WhoseClientHasBatchesWaitingForEveryBroker_ReceivesAndSettles()
    {
        await using var client = Cluster.CreateClient(requestTimeout: TimeSpan.FromMinutes(5), requestsInFlightMax: 1);
        await using var producer = client.CreateProducer();
        await Task.WhenAll(Enumerable.Range(0, Partitions).Select(ProduceToAsync));
        await using var worker = client.OpenWorker("s");
        await worker.AckAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), Cancelled);

        // One batch for each broker takes the only place of its connection.
        var gate = new TaskCompletionSource();
        Cluster.ProduceGate = gate.Task;
        var producing = Task.WhenAll(Enumerable.Range(0, Partitions).Select(ProduceToAsync));
        try
        {
            await Cluster.WaitUntilAsync(() => Cluster.ReceivedProduces == Partitions + Cluster.Brokers.Count);
            await worker.AckAsync(await worker.ReceiveAsync(1, cancellationToken: Cancelled), Cancelled);
            await WaitForAckedAsync(2);
        }
        finally
        {
            gate.SetResult();
        }

        await producing;

        async Task ProduceToAsync(int partition) => await producer.ProduceAsync(Text.Record("0", partition), Cancelled);
    }
}
