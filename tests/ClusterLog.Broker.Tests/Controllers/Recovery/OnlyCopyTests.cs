using ClusterLog.Broker.Hosting;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;
using static ClusterLog.Broker.Tests.Controllers.Recovery.Disaster;

namespace ClusterLog.Broker.Tests.Controllers.Recovery;

/// <summary>Only an operator gives up the last copy of a partition or of the metadata.</summary>
public sealed class OnlyCopyTests
{
    [Fact(Timeout = 90_000)]
    public async Task Recover_WalDeleted_GoesOnWithTheSegmentsAfterIsolating()
    {
        await using var cluster = await StartClusterAsync(1, static options => options.Storage.SegmentFlushBytes = 1);
        await cluster.PlaceAsync("t", 1);
        await cluster.WriteAsync("t", "kept");
        foreach (var group in cluster[1].Metadata.Snapshot.ByGroup.Keys.Append(GroupId.Metadata))
        {
            while (!await cluster[1].Shards.AskAsync(
                group, shard => shard.Find(group)!.Log is var log && log.ColdView().LastIndex == log.LastIndex))
            {
                await PauseAsync();
            }
        }

        await cluster.KillAsync(1);
        var options = cluster.OptionsOf(1);
        Directory.Delete(Path.Combine(options.DataDirectory, "wal"), recursive: true);
        await Assert.ThrowsAsync<OnlyCopyDamagedException>(() => cluster.RestartAsync(1));

        Assert.Equal(2, await OfflineRecovery.IsolateAsync(options, TimeProvider.System));
        await cluster.RecoverAsync(cluster.ReportOf(1));

        await cluster.RestartAsync(1);
        Assert.Equal("kept", await cluster.ReadAsync("t"));
    }

    [Fact(Timeout = 90_000)]
    public async Task Start_WalMissingOnABrokerWithAnOnlyReplica_RefusesUntilItIsBack()
    {
        await using var cluster = await StartClusterAsync(3);
        await cluster.PlaceAsync("t", 2);
        await cluster.WriteAsync("t", "kept");
        await cluster.KillAsync(2);
        var wal = Path.Combine(cluster.OptionsOf(2).DataDirectory, "wal");
        Directory.Move(wal, wal + "-away");

        await Assert.ThrowsAsync<OnlyCopyDamagedException>(() => cluster.RestartAsync(2));

        Directory.Move(wal + "-away", wal);
        await cluster.RestartAsync(2);
        Assert.Equal("kept", await cluster.ReadAsync("t"));

        await using var client = cluster.CreateClient();
        await client.Admin.DeleteTopicAsync("t", Cancel);
        while (!File.Exists(Path.Combine(cluster.OptionsOf(2).DataDirectory, "REPLICATED")))
        {
            await PauseAsync();
        }
    }

    [Fact(Timeout = 90_000)]
    public async Task Start_WalMissingInADirectoryOfAnEarlierRelease_RefusesUntilItIsBack()
    {
        await using var cluster = await StartClusterAsync(3);
        await cluster.PlaceAsync("t", 2);
        await cluster.WriteAsync("t", "kept");
        await cluster.KillAsync(2);
        var directory = cluster.OptionsOf(2).DataDirectory;
        string[] earlierFiles = ["LOCK", "IDENTITY", "FOUNDERS", "CLUSTER", "JOINED", "BOOT"];
        foreach (var file in Directory.GetFiles(directory).ExceptBy(earlierFiles, Path.GetFileName))
        {
            File.Delete(file);
        }

        var wal = Path.Combine(directory, "wal");
        Directory.Move(wal, directory + "-wal");
        var before = ContentsOf(directory);

        await Assert.ThrowsAsync<OnlyCopyDamagedException>(() => cluster.RestartAsync(2));

        Assert.Equal(before, ContentsOf(directory));
        Directory.Move(directory + "-wal", wal);
        await cluster.RestartAsync(2);
        Assert.Equal("kept", await cluster.ReadAsync("t"));
    }

    [Fact(Timeout = 90_000)]
    public async Task Start_WalMissingWhileADowngradeIsPossible_RebuildsOnlyAfterIsolating()
    {
        await using var cluster = await StartClusterAsync(
            3, static options => options.FeatureLevelMax = FeatureLevel.SafeRepair - 1);
        await cluster.PlaceAsync("t", 1, 2, 3);
        await cluster.WriteAsync("t", "kept");
        await cluster.KillAsync(2);
        var options = cluster.OptionsOf(2);
        Directory.Delete(Path.Combine(options.DataDirectory, "wal"), recursive: true);

        await Assert.ThrowsAsync<OnlyCopyDamagedException>(() => cluster.RestartAsync(2));

        await OfflineRecovery.IsolateAsync(options, TimeProvider.System);
        await cluster.RestartAsync(2);
        await cluster.WaitUntilReadyAsync(Cancel);
        Assert.Equal("kept", await cluster.ReadAsync("t"));
    }

    [Fact(Timeout = 90_000)]
    public async Task Start_WalOfOneOfTwoDirectoriesMissingForOneStart_LosesNothing()
    {
        string[] directories = [];
        await using var cluster = await StartClusterAsync(1, options =>
        {
            directories = [options.DataDirectory + "-a", options.DataDirectory + "-b"];
            options.DataDirectory = string.Join(',', directories);
        });
        string[] topics = ["a", "b", "c"];
        foreach (var topic in topics)
        {
            await cluster.PlaceAsync(topic, 1);
            await cluster.WriteAsync(topic, topic);
        }

        var withMetadata = await cluster[1].Shards.AskAsync(
            GroupId.Metadata, static shard => shard.Find(GroupId.Metadata)!.Log.Storage.Directory);
        var wal = Path.Combine(directories.Single(directory => directory != withMetadata), "wal");
        await cluster.KillAsync(1);
        Directory.Move(wal, wal + "-away");
        await cluster.RestartAsync(1);
        while (cluster[1].Health.Lost().Count == 0)
        {
            await PauseAsync();
        }

        await cluster.StopBrokerAsync(1);
        Directory.Move(wal + "-away", wal);
        await cluster.RestartAsync(1);

        Assert.Equal(topics, await Task.WhenAll(topics.Select(cluster.ReadAsync)));
    }

    private static List<string> ContentsOf(string directory) =>
    [
        .. Directory.GetFileSystemEntries(directory, "*", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Select(static path => File.Exists(path) ? $"{path} {new FileInfo(path).Length}" : path),
    ];
}
