using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using static ClusterLog.Simulation.Growth.GrowthWorkload;

namespace ClusterLog.Simulation.Growth;

/// <summary>
/// Names the counts from before each growth, and never learns. Checks
/// <see cref="Invariant.StaleBatchesStayBelowSplit"/>.
/// </summary>
internal sealed class StaleProducer(GrowthWorkload workload)
{
    private static readonly byte[] Key = "stale"u8.ToArray();

    // For each count, the highest offset that a batch which named it has got in partition 0.
    private readonly Dictionary<int, long> _lastOffsets = [];

    /// <summary>Sends until the world ends.</summary>
    public async void Run()
    {
        while (true)
        {
            await workload.PauseAsync(600);
            for (var count = 1; count < PartitionsMax && count <= workload.Described?.Partitions.Length; count *= 2)
            {
                await SendAsync(count);
            }

            Check(workload.Described?.Config.Splits);
        }
    }

    private async Task SendAsync(int count)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(timestamp: 1, Key, new byte[8]);
        var batch = builder.Build().ToArray();
        var (error, result) = await workload.CallsTo(0).SendAsync(Topic, at => new SimulatedRequest(at.Life)
            .ProduceAsync(new(Topic, 0), batch, Acks.All, timeoutMs: 3_000, partitionCount: count));
        if (error == ErrorCode.None)
        {
            _lastOffsets[count] = result.BaseOffset;
        }
    }

    private void Check(TopicSplits? splits)
    {
        foreach (var step in splits?.Steps ?? [])
        {
            var split = step.Offsets[0];
            if (split != ParentSplit.Pending && _lastOffsets.TryGetValue(step.From, out var offset))
            {
                TransactionHistory.Require(
                    offset < split,
                    Invariant.StaleBatchesStayBelowSplit,
                    $"a batch by a count of {step.From} has offset {offset}, and the split is at {split}");
            }
        }
    }
}
