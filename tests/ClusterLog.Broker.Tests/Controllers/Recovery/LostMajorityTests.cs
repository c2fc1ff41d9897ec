using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;
using static ClusterLog.Broker.Tests.Controllers.Recovery.Disaster;

namespace ClusterLog.Broker.Tests.Controllers.Recovery;

[Trait("Category", "Sweep")]
public sealed class LostMajorityTests
{
    private const int TimeoutMs = 90_000;

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_OldMajorityReturns_FencesItAndGrowsBack()
    {
        await using var cluster = await StartClusterAsync(3);
        await cluster.PlaceAsync("t", 1, 2, 3);
        await cluster.WriteAsync("t", "kept");
        await cluster.KillAsync(1);
        await cluster.WriteAsync("t", "lost");
        await cluster.PlaceAsync("lost", 2, 3);
        var abandoned = cluster[2].Metadata.Snapshot;

        var plan = await cluster.RecoverAsync(cluster.ReportOf(1));
        await cluster.RestartAsync(1);

        Assert.All(await Task.WhenAll(cluster[2].Failure, cluster[3].Failure), static error => Assert.Contains("is fenced", error.Message, StringComparison.Ordinal));
        await Task.WhenAll(cluster.Ids.Select(broker => cluster.StopBrokerAsync(broker, abruptly: true)));
        await Assert.ThrowsAsync<DataDirectoryException>(() => cluster.RestartAsync(2));
        Assert.Throws<DataDirectoryException>(() => cluster.ReportOf(3));
        Assert.True(plan.After.Version > abandoned.Version && plan.After.NextGroupId.Value >= abandoned.NextGroupId.Value);
        cluster.Wipe(2, 3);
        await cluster.RestartAsync(2, 3, 1);
        await cluster.WriteAsync("t", "new");
        await cluster.UntilRegrownAsync();
        Assert.Equal("kept new", await cluster.ReadAsync("t"));
        Assert.Equal(abandoned.Topics["t"].Id, Assert.Single(cluster[3].Metadata.Snapshot.Topics).Value.Id);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_TwoOfFiveWithUnequalLogs_ReconcilesOffsetsTransactionsAndDeadLetters()
    {
        await using var cluster = await StartClusterAsync(5);
        await Task.WhenAll(
            cluster.PlaceAsync("behind", 3, 4, 1), cluster.PlaceAsync("both", 2, 3, 4, 5, 1), cluster.PlaceAsync("work.dead", 2, 3, 4),
            cluster.PlaceAsync(InternalTopics.Groups, 2, 3, 4), cluster.PlaceAsync(InternalTopics.Transactions, 3, 4, 5), cluster.PlaceAsync("tasks", 3, 4, 1));
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("work", "tasks", cancellationToken: Cancel);
        await using var committing = client.CreateTransactionalProducer("commits");
        await using var hanging = client.CreateTransactionalProducer("hangs");
        var (committed, open) = (await committing.BeginTransactionAsync(Cancel), await hanging.BeginTransactionAsync(Cancel));
        await committed.ProduceAsync(Disaster.Record("behind", "debit"), Cancel);
        await committed.ProduceAsync(Disaster.Record("both", "credit"), Cancel);
        await cluster.KillAsync(1);
        await committed.CommitAsync(Cancel);
        await cluster.WriteAsync("behind", "lost");
        await open.ProduceAsync(Disaster.Record("both", "undecided"), Cancel);
        await cluster.WriteAsync("both", "late");
        await client.Admin.SetGroupOffsetsAsync("g", [new(new("behind", 0), StartPosition.AtOffset(3))], cancellationToken: Cancel);
        await cluster[2].MetadataService.ChangeAsync(new CreateSubscriptionCommand("s", "behind", 5, [3], SubscriptionSettingsText.Parse("work", [])), Cancel);
        await DeadLetterAsync(cluster, "first");
        await cluster.KillAsync(2, 3, 4, 5);

        var plan = await cluster.RecoverAsync(cluster.ReportOf(1), cluster.ReportOf(2));
        await cluster.RestartAsync(1, 2);

        await Task.WhenAll(cluster.WriteAsync("behind", "new"), cluster.WriteAsync("both", "new"));
        Assert.Equal(("debit new", "credit late new"), (await cluster.ReadAsync("behind"), await cluster.ReadAsync("both")));
        Assert.Equal([new("group g", "behind", 0, 3, 1), new("subscription s", "behind", 0, 3, 1)], plan.Rewinds);
        Assert.Equal(new Offset(1), Assert.Single((await client.Admin.DescribeGroupAsync("g", Cancel)).Partitions).CommittedOffset);
        await Assert.ThrowsAnyAsync<ClusterLogException>(() => open.CommitAsync(Cancel));
        await using var restarted = client.CreateTransactionalProducer("commits");
        var next = await restarted.BeginTransactionAsync(Cancel);
        await next.ProduceAsync(Disaster.Record("behind", "again"), Cancel);
        await next.CommitAsync(Cancel);
        await DeadLetterAsync(cluster, "second");
        Assert.Equal("first second", await cluster.ReadAsync("work.dead"));
        await Assert.ThrowsAsync<DataDirectoryException>(() => cluster.RestartAsync(5));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_OnlySomePartitionsLost_LeavesTheOthersUnchanged()
    {
        await using var cluster = await StartClusterAsync(3);
        await Task.WhenAll(cluster.PlaceAsync("whole", 1, 2, 3), cluster.PlaceAsync("half", 2, 3), cluster.PlaceAsync("gone", 3));
        await Task.WhenAll(cluster.WriteAsync("whole", "old"), cluster.WriteAsync("half", "old"), cluster.WriteAsync("gone", "old"));
        await cluster.KillAsync(1, 2, 3);
        Assert.Null(new OfflineRecovery(cluster.OptionsOf(1), [.. cluster.Ids.Select(broker => cluster.ReportOf(broker))]).Plan([]));
        Assert.Throws<RecoveryException>(() => new OfflineRecovery(cluster.OptionsOf(1), [cluster.ReportOf(2)]).Plan([1, 3]));

        var plan = await cluster.RecoverAsync(cluster.ReportOf(1), cluster.ReportOf(2));
        await cluster.RestartAsync(1, 2);

        Assert.Equal([(true, 2), (false, 1), (false, 1), (true, 0)], plan.Groups.Select(static group => (group.HasMajority, group.Voters.Length)));
        await Task.WhenAll(cluster.WriteAsync("whole", "new"), cluster.WriteAsync("half", "new"), cluster.WriteAsync("gone", "new"));
        Assert.Equal(("old new", "old new", "new"), (await cluster.ReadAsync("whole"), await cluster.ReadAsync("half"), await cluster.ReadAsync("gone")));
        await using var client = cluster.CreateClient();
        await client.Admin.RemoveBrokerAsync(new(3), Cancel);
        await cluster.UntilAsync(static metadata => metadata.MetadataMembers.SequenceEqual([1, 2]));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_ParentLostRecordsBelowItsSplit_LowersOnlyThatSplit()
    {
        await using var cluster = await StartClusterAsync(3);
        await cluster.UntilAsync(static metadata => metadata.FeatureLevel >= FeatureLevel.KeyedGrowth);
        await Task.WhenAll(cluster.PlaceAsync("whole", 1, 2, 3), cluster.PlaceAsync("gone", 2, 3));
        await Task.WhenAll(cluster.WriteAsync("whole", "a", "b"), cluster.WriteAsync("gone", "a", "b"));
        await using var client = cluster.CreateClient();
        await client.Admin.GrowTopicAsync("whole", 2, cancellationToken: Cancel);
        await client.Admin.GrowTopicAsync("gone", 2, cancellationToken: Cancel);
        var unfinished = new TopicConfig { IsRestoring = true, Splits = new([new(2, [5])]) };
        await cluster[1].MetadataService.ChangeAsync(
            new CreateTopicCommand("restoring", 2, 3, 1, []) { Config = unfinished }, Cancel);
        await cluster.UntilAsync(static metadata => metadata.Topics.ContainsKey("restoring"));
        await cluster.KillAsync(1, 2, 3);

        var plan = await cluster.RecoverAsync(cluster.ReportOf(1));
        await cluster.RestartAsync(1);
        await cluster.WriteAsync("gone", "new");

        Assert.Equal([2, 2, 5], SplitsOf(plan.Before));
        Assert.Equal([2, 0, 5], SplitsOf(cluster[1].Metadata.Snapshot));

        static long[] SplitsOf(MetadataSnapshot metadata) => Array.ConvertAll<string, long>(
            ["whole", "gone", "restoring"], topic => metadata.FindPlaced(topic, 1)!.Config.Splits!.Last.Offsets[0]);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_SurvivorIsAMetadataLearner_TakesOverAndAdmitsAReplacement()
    {
        await using var cluster = await StartClusterAsync(1);
        cluster.AddJoining(2, Token, 1);
        await cluster.RestartAsync(2);
        await cluster.WaitUntilReadyAsync(Cancel);
        await cluster.PlaceAsync("t", 1, 2);
        await cluster.WriteAsync("t", "kept");
        await cluster.KillAsync(1, 2);

        var plan = await cluster.RecoverAsync(cluster.ReportOf(2));
        cluster.Wipe(1);
        (cluster.OptionsOf(1).Cluster, cluster.OptionsOf(1).Join) = ([], [cluster.OptionsOf(2).PeerListen]);
        await cluster.RestartAsync(2, 1);

        Assert.Equal([1], plan.Before.MetadataVoters);
        await cluster.UntilAsync(static metadata => metadata.FindPartition("t", 0) is { Replicas.Length: 2, IsMoving: false });
        Assert.Equal("kept", await cluster.ReadAsync("t"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_InterruptedOnEncryptedDirectories_RefusesToStartAndResumes()
    {
        await using var cluster = await StartClusterAsync(2, static options =>
        {
            (options.Encryption.KeyFile, options.DataDirectory) = ($"{options.DataDirectory}.key", $"{options.DataDirectory}-a,{options.DataDirectory}-b");
            File.WriteAllBytes(options.Encryption.KeyFile, MasterKeyFile.Encode(EncryptionKey.Generate()));
        });
        await cluster.PlaceAsync("t", 1, 2);
        await cluster.WriteAsync("t", "kept");
        await cluster.KillAsync(1, 2);

        // Broker 2 keeps its partition, but loses the directory with its metadata.
        Directory.Delete(cluster.OptionsOf(2).DataDirectories[0], recursive: true);
        Assert.Throws<RecoveryException>(() => RecoveryPlanner.Plan([cluster.ReportOf(1), cluster.ReportOf(2)]));
        SurvivorReport[] reports = [cluster.ReportOf(1), cluster.ReportOf(2, cluster.ReportOf(1))];
        var (recovery, journal) = (new OfflineRecovery(cluster.OptionsOf(1), reports), Path.Combine(cluster.OptionsOf(1).DataDirectories[1], "RECOVERY"));
        var calls = 0;
        await Assert.ThrowsAsync<IOException>(() => recovery.ExecuteAsync(
            recovery.Plan([])!, TimeProvider.System, disk => new BreakableDisk(disk, () => File.Exists(journal) && Interlocked.Increment(ref calls) > 10)));

        Assert.Contains("interrupted", (await Assert.ThrowsAsync<DataDirectoryException>(() => cluster.RestartAsync(1))).Message, StringComparison.Ordinal);
        Assert.Equal(-1, Convert.FromBase64String(await File.ReadAllTextAsync(journal, Cancel)).AsSpan().IndexOf("CLUSTRP1"u8));
        await cluster.RecoverAsync(reports);
        await cluster.RestartAsync(1, 2);
        await cluster.WriteAsync("t", "new");
        Assert.Equal("kept new", await cluster.ReadAsync("t"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Recover_AgainAfterCorruption_KeepsTheIntactPrefixAndTieredRecords()
    {
        await using var cluster = await StartClusterAsync(2, static options =>
        {
            (options.Storage.SegmentFlushBytes, options.Storage.SegmentFlushInterval) = (1, TimeSpan.Zero);
            options.TieredStorage.Location = Path.Combine(Path.GetDirectoryName(options.DataDirectory)!, "store");
        });
        await cluster.PlaceAsync("t", 1, 2);
        await cluster.PlaceAsync("tiered", 1, 2);
        await using var client = cluster.CreateClient();
        var settings = new Dictionary<string, string> { ["remote.storage"] = "true", ["local.retention.ms"] = "1", ["segment.bytes"] = "4KiB" };
        await client.Admin.AlterTopicAsync("tiered", settings, Cancel);
        var large = new string('x', 8_000);
        await cluster.WriteAsync("t", "kept");
        await Task.WhenAll(cluster.WriteAsync("t", large), cluster.WriteAsync("tiered", large));
        var segments = new DirectoryInfo(Path.Combine(cluster.OptionsOf(1).DataDirectory, "segments", "1"));
        while (await cluster[1].Shards.AskAsync(new(2), static shard => shard.Find(new(2))!.Log.FirstOffset) == 0
            || segments.GetFiles("*.log").Sum(static file => file.Length) < large.Length)
        {
            await PauseAsync();
        }

        await cluster.KillAsync(1, 2);
        await cluster.RecoverAsync(cluster.ReportOf(1));
        FileDamage.TruncateOrDelete(segments.GetFiles("*.log")[0].FullName, partKept: 0.5);
        Assert.Contains("isolates the corruption", Assert.Throws<RecoveryException>(() => cluster.ReportOf(1)).Message, StringComparison.Ordinal);
        await cluster.RestartAsync(1);
        Assert.Equal(large, await cluster.ReadAsync("tiered"));
        await cluster.StopBrokerAsync(1, abruptly: true);

        var second = new OfflineRecovery(cluster.OptionsOf(1), []);
        await second.ExecuteAsync(second.Plan([])!, TimeProvider.System);
        await cluster.RestartAsync(1);

        Assert.Equal(("kept", large), (await cluster.ReadAsync("t"), await cluster.ReadAsync("tiered")));
        await Assert.ThrowsAsync<DataDirectoryException>(() => cluster.RestartAsync(2));
    }

    [Fact]
    public void Decode_CorruptOrTruncatedReport_IsRefused()
    {
        foreach (var seed in Enumerable.Range(1, 200))
        {
            var random = new Random(seed);
            SurvivorReport[] reports = [new(seed, [new() { LastIndex = (ulong)random.NextInt64(), State = [(byte)seed], Transactions = [new(new(random.NextInt64(), seed), 3, null)] }])];
            var bytes = ReportCodec.Encode(reports);
            Assert.Equivalent(reports, ReportCodec.Decode(bytes, $"seed {seed}"));
            Assert.Throws<RecoveryException>(() => ReportCodec.Decode(bytes[..random.Next(bytes.Length)], ""));
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            Assert.Throws<RecoveryException>(() => ReportCodec.Decode(bytes, ""));
        }
    }

    private static async Task DeadLetterAsync(TestCluster cluster, string text)
    {
        await cluster.WriteAsync("tasks", text);
        await using var client = cluster.CreateClient();
        await using var worker = client.OpenWorker("work");
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromSeconds(30), Cancel), "test", Cancel);
        while (!(await cluster.ReadAsync("work.dead")).EndsWith(text, StringComparison.Ordinal))
        {
            await PauseAsync();
        }
    }
}
