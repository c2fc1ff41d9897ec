using System.Collections.Concurrent;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Storage.Objects;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Cluster;

/// <content>Locations that are not the cluster's store, and stores that other clusters use.</content>
public sealed partial class TieredStorageTests
{
    private const string Offload = "remote.storage=true local.retention.time=1ms";

    private readonly ConcurrentDictionary<int, Mount> _mounts = new();

    private string Elsewhere => Path.Combine(_folder.FullName, "elsewhere");

    private string ClusterFolder => Directory.GetDirectories(Path.Combine(Store, "tiered")).Single();

    [Fact]
    public async Task Upload_UnmountedDuringAPutAndAtTheNextStart_KeepsTheRecordsUntilTheStoreReturns()
    {
        await StartMountedAsync(brokers: 1);
        await OffloadAsync(0);
        var mount = _mounts[1];
        mount.BeforeUpload = () => mount.Root = Elsewhere;
        await ProduceOneAsync(1);
        await mount.WaitForMissesAsync("/adopted", Token);
        await _cluster.StopBrokerAsync(1);
        await _cluster.StartBrokerAsync(1, Token);
        await mount.WaitForMissesAsync(".seg", Token);

        Assert.Empty(Directory.GetFiles(Elsewhere, "*.seg", SearchOption.AllDirectories));
        await UntilAsync(static partition => partition.Remote!.NextOffset == 1);
        (mount.BeforeUpload, mount.Root) = (null, Store);
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == 2);
        Assert.Equal([Value(0), Value(1)], await ReadAsync("t"));
    }

    [Fact]
    public async Task Upload_UnmountedAtARestartBeforeTheFirstObject_WaitsForTheStore()
    {
        await StartMountedAsync(brokers: 1);
        while (!File.Exists(Path.Combine(_cluster[1].Options.DataDirectory, "TIERED")))
        {
            await Task.Delay(20, Token);
        }

        await AlterAsync(Offload);
        await _cluster.StopBrokerAsync(1);
        _mounts[1].Root = Elsewhere;
        await _cluster.StartBrokerAsync(1, Token);
        await ProduceOneAsync(0);
        await _mounts[1].WaitForMissesAsync("/adopted", Token);

        Assert.Equal(0, _mounts[1].Uploads);
        _mounts[1].Root = Store;
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == 1);
        Assert.Equal([Value(0)], await ReadAsync("t"));
    }

    [Fact]
    public async Task Upload_ToALeadersCopyOfTheStore_IsNotCommitted()
    {
        await StartMountedAsync(brokers: 2);
        await OffloadAsync(0);
        CopyDirectory(Store, Elsewhere);

        // With two replicas, it does not matter which of them leads.
        _mounts[1].Root = Elsewhere;
        await ProduceOneAsync(1);
        while (_mounts.Values.Sum(static mount => mount.Uploads) < 3)
        {
            await Task.Delay(20, Token);
        }

        await UntilAsync(static partition => partition.Remote!.NextOffset == 1);
        _mounts[1].Root = Store;
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == 2);
        Assert.Equal([Value(0), Value(1)], await ReadAsync("t"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task LocalRetention_OfAnEmptiedStoreOrAReplacedObject_UploadsTheRecordsAgain(bool isEmptied)
    {
        await StartMountedAsync(brokers: 1);
        await AlterAsync("remote.storage=true segment.bytes=4KiB");
        await ProduceOneAsync(0, padding: 5_000);
        await UntilAsync(static partition => partition.Remote?.NextOffset == 1);
        await ProduceOneAsync(1, padding: 5_000);
        await UntilAsync(static partition => partition.Remote?.NextOffset == 2);
        if (isEmptied)
        {
            var adopted = Path.Combine(ClusterFolder, "adopted");
            Array.ForEach(Directory.GetFiles(Store, "*", SearchOption.AllDirectories), File.Delete);
            await AlterAsync(Offload);
            await _mounts[1].WaitForMissesAsync("/adopted", Token);
            await UntilAsync(static partition => partition.Remote!.LocalStart == 0);
            await File.WriteAllTextAsync(adopted, "", Token);
        }
        else
        {
            File.Copy(Objects.Max()!, Objects.Min()!, overwrite: true);
            await AlterAsync(Offload);
        }

        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == 2);
        Assert.Equal([Value(0).PadRight(5_000), Value(1).PadRight(5_000)], await ReadAsync("t"));
    }

    [Fact]
    public async Task Guard_AfterARecovery_AdmitsOnlyTheFirstSuccessor()
    {
        await StartMountedAsync(brokers: 1);
        await OffloadAsync(0);
        var former = _cluster[1].Metadata.Snapshot;
        var recovered = former with { ClusterId = 7, Recoveries = [new(former.ClusterId, [1], [])] };
        await _cluster.StopBrokerAsync(1);
        var (abandoned, successor) = (NewGuard(former), NewGuard(recovered));

        var copy = NewGuard(recovered with { ClusterId = 6 });
        copy.FindDoubtAsync = static _ => Task.FromResult<string?>("it may be a copy");
        Assert.False(await copy.TryCheckAsync(Token));
        Assert.True(await abandoned.TryCheckAsync(Token));
        Assert.True(await successor.TryCheckAsync(Token));
        await successor.RequireAsync(Token);
        var refusal = await Assert.ThrowsAsync<IOException>(() => abandoned.RequireAsync(Token));
        Assert.Contains("names a recovered cluster", refusal.Message, StringComparison.Ordinal);
        Assert.False(await abandoned.TryCheckAsync(Token));
        Assert.False(await NewGuard(recovered with { ClusterId = 8 }).TryCheckAsync(Token));
        var again = recovered with { ClusterId = 9, Recoveries = recovered.Recoveries.Add(new(7, [1], [])) };
        Assert.True(await NewGuard(again).TryCheckAsync(Token));
    }

    [Fact]
    public async Task Guard_WhenAnOlderBrokersMarkerIsLost_PutsItBackOnlyInTheClustersStore()
    {
        await StartMountedAsync(brokers: 1);
        await OffloadAsync(0);
        var cluster = _cluster[1].Metadata.Snapshot;
        await _cluster.StopBrokerAsync(1);
        var older = cluster.Brokers[1] with { DirectoryId = 2, Version = "0.2.0" };
        cluster = cluster with { Brokers = cluster.Brokers.Add(2, older) };
        var partition = cluster.Topics["t"].Partitions[0] with { Replicas = [new(1), new(2)] };
        var marker = Path.Combine(ClusterFolder, "brokers", $"2-{2:x16}");
        await File.WriteAllTextAsync(marker, "", Token);
        var guard = NewGuard(cluster);
        await guard.RequireReplicasAsync(partition, Token);
        File.Delete(marker);

        // This guard knows of no object, so the location could be a bare mount point.
        var refusal = await Assert.ThrowsAsync<IOException>(() => guard.RequireOlderReplicasAsync(partition, Token));
        Assert.Contains("restart or upgrade broker 2", refusal.Message, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(ClusterFolder, "adopted"), "", Token);

        // To a guard that never saw the marker, broker 2 could have another store.
        var nextLeader = NewGuard(cluster);
        await Assert.ThrowsAsync<IOException>(() => nextLeader.RequireReplicasAsync(partition, Token));
        await guard.RequireOlderReplicasAsync(partition, Token);
        await nextLeader.RequireReplicasAsync(partition, Token);
    }

    [Fact]
    public async Task Collector_WhileACopyOfTheClusterUsesTheStore_DeletesNothing()
    {
        await StartMountedAsync(brokers: 1);
        await OffloadAsync(0);
        var (mount, shared) = (_mounts[1], Path.Combine(ClusterFolder, "shared"));

        // An unmount forces the check that is otherwise made every ten seconds.
        mount.Root = Elsewhere;
        await mount.WaitForMissesAsync("/adopted", Token);
        foreach (var marker in Directory.GetFiles(Path.Combine(ClusterFolder, "brokers")))
        {
            await File.WriteAllTextAsync(marker, $"{long.MaxValue:x16}", Token);
        }

        mount.Root = Store;
        while (!File.Exists(shared))
        {
            await Task.Delay(20, Token);
        }

        await _client.Admin.DeleteTopicAsync("t", Token);
        await mount.WaitForReadsAsync("/shared", Token);
        Assert.Single(Objects);
        File.Delete(shared);
        while (Objects.Length > 0)
        {
            await Task.Delay(20, Token);
        }
    }

    private StoreGuard NewGuard(MetadataSnapshot cluster)
    {
        var id = cluster.Recoveries.IsEmpty ? cluster.ClusterId : cluster.Recoveries[0].FormerClusterId;
        var counters = new TieringCounters((name, _, _) => _meter.CreateCounter<long>(name));
        var store = new RemoteStore(_mounts[1], () => id, counters, TimeProvider.System, NullLogger.Instance);
        return new(store, 1, shards: null!, () => cluster with { ByGroup = MetadataSnapshot.Empty.ByGroup });
    }

    private Task StartMountedAsync(int brokers) => StartAsync(
        options => options.TieredStorage.Open = _ => _mounts.GetOrAdd(options.BrokerId, _ => new Mount(Store)),
        brokers);

    private async Task OffloadAsync(int number)
    {
        await AlterAsync(Offload);
        await ProduceOneAsync(number);
        await UntilAsync(partition => partition.Replica.Log.FirstOffset > number);
    }

    private async Task ProduceOneAsync(int number, int padding = 0)
    {
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(Record(number, padding), Token);
    }

    /// <summary>A location whose directory can be swapped, as by an unmount.</summary>
    private sealed class Mount(string root) : IObjectStore
    {
        private readonly ConcurrentQueue<(string Key, bool IsFound)> _reads = new();

        public string Root { get; set; } = root;

        public Action? BeforeUpload { get; set; }

        public int Uploads { get; private set; }

        private DirectoryObjectStore Current => new(Root);

        public Task WaitForMissesAsync(string part, CancellationToken cancellationToken) =>
            WaitAsync(part, isFound: false, cancellationToken);

        public Task WaitForReadsAsync(string part, CancellationToken cancellationToken) =>
            WaitAsync(part, isFound: true, cancellationToken);

        public Task PutAsync(
            string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken)
        {
            if (key.EndsWith(".seg", StringComparison.Ordinal))
            {
                Uploads++;
                BeforeUpload?.Invoke();
            }

            return Current.PutAsync(key, chunks, cancellationToken);
        }

        public Task<int> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            _reads.Enqueue((key, File.Exists(Path.Combine(Root, key))));
            return Current.ReadAsync(key, position, buffer, cancellationToken);
        }

        public IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
            Current.ListAsync(folder, cancellationToken);

        public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
            Current.DeleteAsync(key, cancellationToken);

        public Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken) =>
            Current.AbortPutsAsync(folder, isAbandoned, cancellationToken);

        public void Dispose()
        {
        }

        // By the third read from now, the round that made the first has acted on it.
        private async Task WaitAsync(string part, bool isFound, CancellationToken cancellationToken)
        {
            _reads.Clear();
            var matching = _reads.Where(read => read.Key.Contains(part, StringComparison.Ordinal));
            while (matching.Count(read => read.IsFound == isFound) < 3)
            {
                await Task.Delay(20, cancellationToken);
            }
        }
    }
}
