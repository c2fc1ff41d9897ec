using System.Collections.Concurrent;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Copying;

[Trait("Category", "Sweep")]
public sealed class StallTests
{
    private const int Stalled = 3;

    /// <summary>Two appends of this size fill a broker's budget.</summary>
    private static readonly byte[] Large = new byte[13 << 20];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task RunAsync_AppendsThatDoNotCommit_HoldUpNoOtherPartitionAndRecover(bool stallsAtFirstCheckpoint)
    {
        // A site of its own, because the budget is the broker's.
        await using var site = new CopierSite();
        await site.InitializeAsync();
        await using var link = await ScriptedLink.CreateAsync(site, partitions: Stalled + 1);
        var (hanging, commit) = (new ConcurrentDictionary<int, bool>(), new TaskCompletionSource());
        link.BeforeAppend = (info, append) =>
            info.Partition < Stalled
            && (stallsAtFirstCheckpoint || append.Batches.Count > 0)
            && hanging.TryAdd(info.Partition, true)
                ? commit.Task
                : Task.CompletedTask;
        foreach (var log in link.Source.Logs[..Stalled])
        {
            log.Edit = static fetched => fetched.Batches.Count > 0 ? fetched with { Batches = [new(Large)] } : fetched;
            log.Append(1);
        }

        await link.StartAsync();
        await UntilAsync(() => hanging.Count == Stalled);
        link.Source.Logs[Stalled].Append(2);
        await link.CatchUpAsync(Stalled);
        await UntilAsync(() => link.Source.OpenFetches == 0);

        Array.ForEach(link.Source.Logs, static log => log.Edit = static fetched => fetched);
        commit.SetException(new BrokerException(ErrorCode.NotLeader, "The append timed out."));
        await Task.WhenAll(Enumerable.Range(0, Stalled).Select(link.CatchUpAsync));
        Assert.Equal(Stalled + 2, (await link.ReadOffsetsAsync()).Length);
    }
}
