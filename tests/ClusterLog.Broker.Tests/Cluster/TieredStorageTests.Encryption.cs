using System.Buffers;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Client;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed partial class TieredStorageTests
{
    [Fact]
    public async Task Objects_AfterAConversionAndARotation_AreRewrittenAndReported()
    {
        await StartAsync(static options => options.TieredStorage.RewriteBytesPerSecond = 0);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Tenants, Token);
        await FillStoreAsync();
        Assert.Contains(Objects, HasPlaintext);

        await RestartWithNewKeyAsync(1);
        await UntilAsync(static partition => partition.Remote is { History: not null });
        var paused = await StatusAsync(static status => status.Topics is [{ PlaintextObjects: > 0 }]);
        Assert.Equal((EncryptionState.Plaintext, EncryptionState.Plaintext), (paused.State, paused.Topics[0].Disks));
        Assert.Equal(Values(0), await ReadAsync("t"));

        _cluster.OptionsOf(1).TieredStorage.RewriteBytesPerSecond = 1L << 30;
        await StatusAsync(static status => status.Topics is [{ Objects: EncryptionState.Current }]);
        Assert.DoesNotContain(Objects, HasPlaintext);
        var (converted, leaked) = (Objects, (await ManifestAsync()).Key);

        _cluster.OptionsOf(1).TieredStorage.RewriteBytesPerSecond = 0;
        await RestartWithNewKeyAsync(1);
        var rotated = await StatusAsync(static status => status.Topics is [{ Objects: EncryptionState.OldKey }]);
        Assert.Equal(converted.Length, rotated.Topics[0].OldKeyObjects);
        Assert.Equal(Values(0), await ReadAsync("t"));

        _cluster.OptionsOf(1).TieredStorage.RewriteBytesPerSecond = 1L << 30;
        await StatusAsync(static status => status.Topics is [{ Objects: EncryptionState.Current }]);
        var manifest = await ManifestAsync();
        Assert.Empty(Objects.Intersect(converted));
        Assert.NotEqual(leaked, manifest.Key);
        Assert.Empty(manifest.History!.Retired);
        Assert.Equal(Values(0), await ReadAsync("t"));

        // Backups copy records, so they need no data key.
        var cluster = await CallAsync<ExportClusterRequest, ExportClusterResponse>(new());
        var progress = await CallAsync<ExportPartitionRequest, ExportPartitionResponse>(
            new("t", 0, cluster.Topics[0].Id, ExportStep.Progress, 1));
        byte[] exported = [.. cluster.State.ToArray(), .. progress.State.ToArray()];
        Assert.Equal(-1, exported.AsSpan().IndexOf(manifest.Key));
    }

    [Fact]
    public async Task Status_OfAClusterThatWasAlwaysEncrypted_IsCurrentUntilABrokerStopsOrRotates()
    {
        await StartAsync(options => options.Encryption.KeyFile = NewKeyFile(), brokers: 3);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Tenants, Token);
        var current = await StatusAsync(static status => status.State == EncryptionState.Current);
        Assert.Empty(current.NextSteps);
        Assert.Equal(3, current.Brokers.DistinctBy(static broker => broker.MasterKeyId).Count());

        await _cluster.StopBrokerAsync(3);
        var partial = await _client.Admin.DescribeEncryptionAsync(Token);
        Assert.Equal((EncryptionState.Unknown, EncryptionState.Unknown), (partial.State, partial.Brokers[2].State));

        await _cluster.StartBrokerAsync(3, Token);
        await RestartWithNewKeyAsync(3);
        var rotated = await StatusAsync(static status => status.State == EncryptionState.OldKey);
        Assert.Contains("earlier master key", string.Concat(rotated.NextSteps), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cluster_GivenNewKeysAndEmptyDisks_KeepsNoEarlierCopy()
    {
        await StartAsync(options => options.Encryption.KeyFile = options.BrokerId == 1 ? NewKeyFile() : "", brokers: 3);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Tenants, Token);
        await FillStoreAsync();
        var (earlier, keyFile) = (Objects, NewKeyFile());

        foreach (var broker in _cluster.Ids)
        {
            await _cluster.StopBrokerAsync(broker, abruptly: true);
            Directory.Delete(_cluster.OptionsOf(broker).DataDirectory, recursive: true);
            _cluster.OptionsOf(broker).Encryption.KeyFile = keyFile;
            await _cluster.StartBrokerAsync(broker, Token);
            await _cluster.WaitUntilReadyAsync(Token);
            Assert.Equal(Values(0), await ReadAsync("t"));
        }

        await StatusAsync(static status => status.State == EncryptionState.Current);
        Assert.Empty(Objects.Intersect(earlier));
        Assert.DoesNotContain(Objects, HasPlaintext);
        Assert.Equal(Values(0), await ReadAsync("t"));
    }

    private static bool HasPlaintext(string path) =>
        File.ReadAllText(path).Contains("record", StringComparison.Ordinal);

    private async Task FillStoreAsync()
    {
        await AlterAsync("remote.storage=true local.retention.ms=1 segment.bytes=16KiB");
        await ProduceAsync();
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == Records);
    }

    private string NewKeyFile()
    {
        var path = Path.Combine(_folder.FullName, Path.GetRandomFileName());
        File.WriteAllBytes(path, MasterKeyFile.Encode(EncryptionKey.Generate()));
        return path;
    }

    private async Task RestartWithNewKeyAsync(int broker)
    {
        var encryption = _cluster.OptionsOf(broker).Encryption;
        await _cluster.StopBrokerAsync(broker);
        (encryption.PreviousKeyFile, encryption.KeyFile) = (encryption.KeyFile, NewKeyFile());
        await _cluster.StartBrokerAsync(broker, Token);
        await _cluster.WaitUntilReadyAsync(Token);
    }

    private async Task<RemoteManifest> ManifestAsync()
    {
        RemoteManifest? manifest = null;
        await UntilAsync(partition => (manifest = partition.Remote) is not null);
        return manifest!;
    }

    private async Task<EncryptionStatus> StatusAsync(Func<EncryptionStatus, bool> condition)
    {
        while (true)
        {
            if (await _client.Admin.DescribeEncryptionAsync(Token) is var status && condition(status))
            {
                return status;
            }

            await Task.Delay(50, Token);
        }
    }
}
