using System.Runtime.InteropServices;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Controllers.Recovery;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using static ClusterLog.Broker.Tests.Controllers.Recovery.Disaster;

namespace ClusterLog.Broker.Tests.Controllers.Repair;

/// <summary>The replica on broker 3 has diverged, and loses its WAL before an operator has chosen.</summary>
[Trait("Category", "Sweep")]
public sealed class LostDisputedReplicaTests
{
    private static readonly string Filler = new('x', 20_000);

    [Theory(Timeout = 120_000)]
    [InlineData("delete")]
    [InlineData("compact")]
    public async Task Keep_ReplicaThatLostItsWal_IsRefusedAndItsRecordsAreSaved(string cleanup)
    {
        await using var cluster = await StartClusterAsync(3, Configure);
        await using var client = cluster.CreateClient();
        await DivergeAndLoseWalAsync(cluster, client, cleanup);
        await cluster.RestartAsync(3);
        await cluster.WaitUntilReadyAsync(Cancel);
        Assert.False(InfoOf(cluster).Dispute!.IsDecided);

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => KeepAsync(cluster, client, broker: 3));

        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
        Assert.Contains("has lost its WAL can never be kept", refusal.Message, StringComparison.Ordinal);

        await KeepAsync(cluster, client, broker: 1);
        await cluster.UntilAsync(static metadata => metadata.Topics["t"].Partitions[0].Dispute is null);

        Assert.Equal($"first amount=1000 {Filler}", await cluster.ReadAsync("t"));
        Assert.True(IsSaved(cluster));
    }

    [Fact(Timeout = 120_000)]
    public async Task Move_OffAReplicaThatLostItsWal_SavesItsRecords()
    {
        await using var cluster = await StartClusterAsync(4, Configure);
        await using var client = cluster.CreateClient();
        await DivergeAndLoseWalAsync(cluster, client, "delete");
        await KeepAsync(cluster, client, broker: 1);
        var group = InfoOf(cluster).Group;
        await cluster[1].MetadataService.ChangeAsync(new AssignReplicasCommand(group, [1, 2, 4]), Cancel);
        await cluster.UntilAsync(
            static metadata => metadata.Topics["t"].Partitions[0] is { Dispute: null, IsMoving: false });

        await cluster.RestartAsync(3);

        while (Directory.Exists(Path.Combine(cluster.OptionsOf(3).DataDirectory, "segments", $"{group}")))
        {
            await PauseAsync();
        }

        Assert.True(IsSaved(cluster));
    }

    private static void Configure(BrokerOptions options)
    {
        options.Replication.CompareInterval = TimeSpan.FromMilliseconds(250);
        options.Storage.SegmentFlushBytes = Filler.Length / 2;
    }

    private static Task KeepAsync(TestCluster cluster, ClusterLogClient client, int broker) =>
        client.Admin.KeepReplicaAsync(new("t", 0), InfoOf(cluster).Dispute!.Since.Value, broker, Cancel);

    private static bool IsSaved(TestCluster cluster) =>
        Directory.GetFiles(Path.Combine(cluster.OptionsOf(3).DataDirectory, "damaged"), "*.log")
            .Any(static path => File.ReadAllBytes(path).AsSpan().IndexOf("amount=9000"u8) >= 0);

    private static PartitionInfo InfoOf(TestCluster cluster) => cluster[1].Metadata.Snapshot.Topics["t"].Partitions[0];

    private static async Task DivergeAndLoseWalAsync(TestCluster cluster, ClusterLogClient client, string cleanup)
    {
        await cluster.PlaceAsync("t", 1, 2, 3);
        await client.Admin.AlterTopicAsync("t", new Dictionary<string, string> { ["cleanup"] = cleanup }, Cancel);
        await using var producer = client.CreateProducer();
        await WriteAsync("a", "first");
        await WriteAsync("b", "amount=1000");

        // After a restart, broker 2 is no witness, so the brokers cannot choose by themselves.
        await cluster.KillAsync(2);
        await cluster.RestartAsync(2);
        var group = InfoOf(cluster).Group;
        await UntilAsync(2, static replica => replica.Machine is Partition { HighWatermark: 2 });
        await UntilAsync(3, TryTamper);
        await WriteAsync("c", Filler);
        await UntilAsync(3, static replica => replica.Machine is Partition { HighWatermark: 3 }
            && replica.Log.ColdView().LastIndex == replica.Log.LastIndex);
        await cluster.UntilAsync(static metadata => metadata.Topics["t"].Partitions[0].Dispute is { IsSearched: true });
        await cluster.KillAsync(3);
        Directory.Delete(Path.Combine(cluster.OptionsOf(3).DataDirectory, "wal"), recursive: true);

        Task WriteAsync(string key, string value) =>
            producer.ProduceAsync(Record("t", value) with { Key = Encoding.UTF8.GetBytes(key) }, Cancel);

        async Task UntilAsync(int broker, Predicate<Replica> test)
        {
            while (!await cluster[broker].Shards.AskAsync(group, shard => shard.Find(group) is { } own && test(own)))
            {
                await PauseAsync();
            }
        }
    }

    // What a memory fault leaves: other bytes under a valid checksum.
    private static bool TryTamper(Replica replica)
    {
        if (replica.Machine is not Partition { HighWatermark: 2 } partition)
        {
            return false;
        }

        List<LogEntry> entries = [];
        Assert.True(replica.Log.TryReadFrom(1, replica.Applied, 1, entries));
        var batch = MemoryMarshal.AsMemory(entries[0].Payload).Span;
        batch[batch.IndexOf("1000"u8)] = (byte)'9';
        RecordBatchHeader.Seal(batch);
        typeof(Partition).GetProperty(nameof(Partition.Checksum))!.SetValue(partition, 7u);
        return true;
    }
}
