using System.Globalization;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Replication.Shards;

/// <summary>A disk that fills up: writes are refused for the time being, reads go on, and room again is enough.</summary>
[Trait("Category", "Sweep")]
public sealed class FullDiskTests
{
    private static readonly string Filling = new('x', 30 << 10);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Produce_OnAFullDisk_IsRefusedUntilThereIsRoom_AndReadsGoOn()
    {
        await using var disk = await SmallDisk.MountAsync(megabytes: 64);
        disk.Fill(32 << 20);
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, options => Configure(options, disk));
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);

        var sent = new List<string>();
        var refusal = await FillAsync(client, sent);
        Assert.Equal(ErrorCode.StorageFull, refusal.Error);
        Assert.True(ErrorCodes.IsTransient(refusal.Error));
        Assert.True(refusal.Failure.RetryAfterMs > 0);

        // Every acknowledged record can be read while the disk is full, by old connections and new ones.
        await using (var reader = await cluster.OpenRawAsync(1, Cancelled))
        {
            AssertHolds(sent, await reader.ReadAllAsync("t", 0));
        }

        disk.MakeRoom();
        await ProduceUntilTakenAsync(client, "t", 0, "room again");
        sent.Add("room again");
        AssertHolds(sent, await client.ReadAllAsync("t", 0));
    }

    [Fact]
    public async Task Produce_WithOneFollowersDiskFull_IsCommittedByTheOthers_AndTheFollowerCatchesUp()
    {
        await using var disk = await SmallDisk.MountAsync(megabytes: 64);
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, options =>
        {
            Configure(options, options.BrokerId == 3 ? disk : null);
            TestCluster.KeepLeaders(options);
        });
        await cluster.CreateTopicAsync("t", partitions: 6, replicas: 3, Cancelled);
        var partition = 0;
        var leader = await cluster.LeaderOfAsync("t", partition, Cancelled);
        while (leader.Options.BrokerId == 3)
        {
            leader = await cluster.LeaderOfAsync("t", ++partition, Cancelled);
        }

        await using var client = await RawClient.OpenAsync(leader.ClientEndPoint, Cancelled);
        await client.ProduceAsync("t", partition, RawFrames.Batch("before"));
        disk.Fill(64 << 20);
        await WaitUntilFullAsync(cluster[3]);
        string[] sent = ["before", .. Enumerable.Range(0, 50).Select(i => $"{i}")];
        foreach (var value in sent[1..])
        {
            await client.ProduceAsync("t", partition, RawFrames.Batch(value));
        }

        Assert.Equal(sent, await client.ReadAllAsync("t", partition));
        disk.MakeRoom();
        await WaitUntilCaughtUpAsync(cluster, partition, sent.Length);
    }

    [Fact]
    public async Task Produce_AfterRetentionIsLoweredWithinOneSegment_IsAcceptedAgain()
    {
        await using var disk = await SmallDisk.MountAsync(megabytes: 24);
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, options =>
        {
            Configure(options, disk);
            options.Compaction.Interval = TimeSpan.FromMilliseconds(100);
        });
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        await FillAsync(client, []);
        disk.Fill(2 << 20);
        await WaitUntilFullAsync(cluster[1]);

        var change = SettingChanges.OfTopic("retention.bytes=1MiB");
        await cluster[1].MetadataService.AlterTopicAsync("t", change, TimeSpan.FromMinutes(1), Cancelled);
        await ProduceUntilTakenAsync(client, "t", 0, "room again");
    }

    [Fact]
    public async Task Compaction_OnAFullDisk_FreesSpaceForNewRecords()
    {
        await using var disk = await SmallDisk.MountAsync(megabytes: 32);
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, options =>
        {
            Configure(options, disk);
            options.Compaction.Interval = TimeSpan.FromMilliseconds(100);
        });
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        using var builder = new RecordBatchBuilder();
        builder.Append(1_700_000_000_000, "key"u8.ToArray(), new byte[30 << 10]);
        var batch = builder.Build(-1, -1, -1).ToArray();
        await ProduceUntilAsync(ErrorCode.StorageFull);
        disk.Fill(2 << 20);
        await WaitUntilFullAsync(cluster[1]);

        var change = SettingChanges.OfTopic("cleanup=compact");
        await cluster[1].MetadataService.AlterTopicAsync("t", change, TimeSpan.FromMinutes(1), Cancelled);
        await ProduceUntilAsync(ErrorCode.None);

        async Task ProduceUntilAsync(ErrorCode wanted)
        {
            while ((await client.TryAskAsync(RawFrames.Produce("t", 0, batch))).Error is var error && error != wanted)
            {
                Assert.True(error == ErrorCode.None || ErrorCodes.IsTransient(error), $"{error}");
                await (error == ErrorCode.None ? Task.CompletedTask : cluster[1].Health.NextLook.WaitAsync(Cancelled));
            }
        }
    }

    [Fact]
    public async Task Workers_OnADiskWithNoFreeByte_DrainTheQueueAfterARestart()
    {
        await using var disk = await SmallDisk.MountAsync(megabytes: 32);
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, options => Configure(options, disk));
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using (var raw = await cluster.OpenRawAsync(1, Cancelled))
        {
            await raw.ProduceAsync("t", 0, RawFrames.Batch("work"));
        }

        disk.Fill(32 << 20);
        await cluster.StopBrokerAsync(1, abruptly: true);
        disk.Fill(32 << 20);
        await cluster.StartBrokerAsync(1, Cancelled);
        await cluster.WaitUntilReadyAsync(Cancelled);
        await WaitUntilFullAsync(cluster[1]);

        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("s", "t", cancellationToken: Cancelled);
        await using var worker = client.OpenWorker("s");
        var records = await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Cancelled);
        await worker.AckAsync([Assert.Single(records)], Cancelled);
        await client.Admin.DeleteTopicAsync("t", Cancelled);
    }

    private static void Configure(BrokerOptions options, SmallDisk? disk)
    {
        options.Limits.FrameBytesMax = 64 << 10;
        options.Limits.RecordBytesMax = 32 << 10;
        options.Limits.ProduceTimeoutMax = TimeSpan.FromSeconds(2);
        options.Storage.WalFileBytes = 2 << 20;
        options.Storage.MinFreeBytes = 8 << 20;
        options.DataDirectory = disk is null ? options.DataDirectory : Path.Combine(disk.Path, "data");
    }

    /// <summary>Produces until the broker says why it takes no more.</summary>
    private static async Task<RawReply> FillAsync(RawClient client, List<string> sent)
    {
        for (var i = 0; i < 10_000; i++)
        {
            var value = i.ToString(CultureInfo.InvariantCulture) + Filling;
            var reply = await client.TryAskAsync(RawFrames.Produce("t", 0, RawFrames.Batch(value)));
            if (reply.Error == ErrorCode.None)
            {
                sent.Add(value);
            }
            else if (reply.Error != ErrorCode.RequestTimedOut)
            {
                return reply;
            }
        }

        Assert.Fail("The disk never filled up.");
        throw new InvalidOperationException();
    }

    private static async Task ProduceUntilTakenAsync(RawClient client, string topic, int partition, string value)
    {
        while (true)
        {
            var reply = await client.TryAskAsync(RawFrames.Produce(topic, partition, RawFrames.Batch(value)));
            if (reply.Error == ErrorCode.None)
            {
                return;
            }

            Assert.True(ErrorCodes.IsTransient(reply.Error), $"{reply.Error}");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancelled);
        }
    }

    private static async Task WaitUntilFullAsync(BrokerHost broker)
    {
        while (!broker.Health.Warnings.Any(static warning => warning.Contains("is full", StringComparison.Ordinal)))
        {
            await broker.Health.NextLook.WaitAsync(Cancelled);
        }
    }

    private static async Task WaitUntilCaughtUpAsync(TestCluster cluster, int partition, long nextOffset)
    {
        var checksums = new HashSet<uint>();
        foreach (var id in cluster.Ids)
        {
            await using var client = await cluster.OpenRawAsync(id, Cancelled);
            StatusReplica replica;
            do
            {
                var status = await client.AskAsync<ClusterStatusRequest, ClusterStatusResponse>(new());
                replica = status.Replicas.Single(mine => mine.Topic == "t" && mine.Partition == partition);
            }
            while (replica.NextOffset != nextOffset);
            checksums.Add(replica.Checksum);
        }

        Assert.Single(checksums);
    }

    /// <summary>All that was acknowledged is there, in order; between it may stand what timed out.</summary>
    private static void AssertHolds(List<string> sent, List<string> found)
    {
        var at = 0;
        foreach (var value in found)
        {
            if (at < sent.Count && value == sent[at])
            {
                at++;
            }
        }

        Assert.Equal(sent.Count, at);
    }
}
