using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>After the faults, each partition must take a record again, or refuse it for a reason.</summary>
internal static class WriteCheck
{
    public static async Task RunAsync(
        LaneContext lane, ClusterLogClient client, TimeSpan patience, CancellationToken cancellationToken)
    {
        // With overflow=hold, a full partition answers nothing.
        if (lane.Ledger.Read(static ledger => ledger.Rules.TopicValues("overflow").Contains("hold")
            || ledger.Queues.Any(queue => ledger.Rules.QueueValues(queue, "overflow").Contains("hold"))))
        {
            return;
        }

        await using var producer = client.CreateProducer(new() { DeliveryTimeout = LaneContext.RequestTimeout / 2 });
        var count = (await client.Admin.DescribeTopicAsync(lane.Topic, cancellationToken)).Partitions.Count;
        await Task.WhenAll(Enumerable.Range(0, count).Select(
            partition => ProbeAsync(lane, producer, partition, patience, cancellationToken)));
    }

    private static async Task ProbeAsync(
        LaneContext lane, Producer producer, int partition, TimeSpan patience, CancellationToken cancellationToken)
    {
        var ledger = lane.Ledger;
        var deadline = ledger.Now + patience;
        while (true)
        {
            var probe = ledger.Add(id => new Entry(id, "probe", $"{id} probe", ledger.Now)
            {
                Key = $"probe-{id}",
                Partition = partition,
            });
            var error = await NativeClients.SendOneAsync(lane, producer, probe, cancellationToken);
            if (error is null || (error.Code == ErrorCode.QueueFull && ledger.Read(Refusals.MayBeFull)))
            {
                return;
            }

            if (ledger.Now > deadline)
            {
                ledger.Report(new Violation(Violation.Stalled, "a partition takes no writes", probe));
                return;
            }

            await lane.WaitAsync(500, cancellationToken);
        }
    }
}
