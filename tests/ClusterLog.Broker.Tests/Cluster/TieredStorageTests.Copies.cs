using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Cluster;

/// <content>Clones and restored copies of the cluster, which must not delete its objects.</content>
public sealed partial class TieredStorageTests
{
    [Theory]
    [InlineData("delete", 3)]
    [InlineData("retention", 1)]
    [InlineData("key", 1)]
    public async Task Clone_WhileTheOriginalIsStopped_DeletesNothing(string action, int brokers)
    {
        await StartMountedAsync(brokers);
        await OffloadAsync(0);
        await WaitForHoldersAsync();
        var originals = Objects;
        await RestartAllAsync(UseClone);

        await (action switch
        {
            "delete" => _client.Admin.DeleteTopicAsync("t", Token),
            "retention" => AlterAsync("retention.time=1ms"),
            _ => RestartWithNewKeyAsync(1),
        });
        await WaitForRefusalAsync(originals);

        await RestartAllAsync(UseOriginal);
        Assert.Equal([Value(0)], await ReadAsync("t"));
        await DeleteTopicAndObjectsAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Clone_WithTheOriginalsHostsAndPaths_DeletesNothing(int replacedDisks)
    {
        await StartMountedAsync(brokers: 3);
        await OffloadAsync(0);
        await WaitForHoldersAsync();
        var originals = Objects;
        await RestartAllAsync(id =>
        {
            Directory.Move(DataOf(id), DataOf(id) + ".original");
            CopyDirectory(DataOf(id) + ".original", DataOf(id));
        });
        foreach (var id in _cluster.Ids.Take(replacedDisks))
        {
            await _cluster.StopBrokerAsync(id);
            Directory.Delete(DataOf(id), recursive: true);
            await _cluster.StartBrokerAsync(id, Token);
            await _cluster.WaitUntilReadyAsync(Token);
        }

        await _client.Admin.DeleteTopicAsync("t", Token);
        await WaitForRefusalAsync(originals);

        await RestartAllAsync(id =>
        {
            Directory.Delete(DataOf(id), recursive: true);
            Directory.Move(DataOf(id) + ".original", DataOf(id));
        });
        Assert.Equal([Value(0)], await ReadAsync("t"));
        await DeleteTopicAndObjectsAsync();

        string DataOf(int id) => _cluster.OptionsOf(id).DataDirectory;
    }

    [Fact]
    public async Task RestoredCopy_InTheOriginalsPlace_KeepsTheNewerObjects()
    {
        await StartMountedAsync(brokers: 1);
        await OffloadAsync(0);
        await WaitForHoldersAsync();
        var data = _cluster.OptionsOf(1).DataDirectory;
        var before = HolderOf(1);
        await RestartAllAsync(_ => CopyDirectory(data, Elsewhere));
        await OffloadAsync(1);
        await WaitForRenewalAsync(1, before);
        var originals = Objects;

        await RestartAllAsync(_ =>
        {
            // The folders stay, as when a disk is rolled back to a snapshot.
            Array.ForEach(Directory.GetFiles(data, "*", SearchOption.AllDirectories), File.Delete);
            CopyDirectory(Elsewhere, data);
        });

        // With this upload, the original's second object looks abandoned.
        await OffloadAsync(1);
        await WaitForRefusalAsync(originals);
    }

    [Fact]
    public async Task Claim_ForAClone_TakesTheStoreFromTheOriginal()
    {
        await StartMountedAsync(brokers: 3);
        await OffloadAsync(0);
        await WaitForHoldersAsync();
        await RestartAllAsync(UseClone);
        await File.WriteAllTextAsync(Path.Combine(ClusterFolder, "shared"), "", Token);
        await _client.Admin.DeleteTopicAsync("t", Token);
        var originals = Objects;
        var claim = Path.Combine(Store, (await WaitForRefusalAsync(originals)).Split(' ')[^1]);

        await File.WriteAllTextAsync(claim, "", Token);
        await UntilStoreAsync(() => Objects.Length == 0 && !File.Exists(claim));
        await WaitForHoldersAsync();

        await RestartAllAsync(UseOriginal);
        await _client.Admin.DeleteTopicAsync("t", Token);
        Directory.CreateDirectory(Path.GetDirectoryName(originals[0])!);
        await File.WriteAllTextAsync(originals[0], "", Token);
        await WaitForRefusalAsync([originals[0]]);
    }

    [Fact]
    public async Task Brokers_MovedOrReplacedOneAtATime_NeedNoClaim()
    {
        await StartMountedAsync(brokers: 3);
        await OffloadAsync(0);
        await WaitForHoldersAsync();
        foreach (var id in _cluster.Ids)
        {
            await _cluster.StopBrokerAsync(id);
            var before = HolderOf(id);
            if (id == 3)
            {
                Directory.Delete(_cluster.OptionsOf(id).DataDirectory, recursive: true);
            }
            else
            {
                UseClone(id);
            }

            await _cluster.StartBrokerAsync(id, Token);
            await _cluster.WaitUntilReadyAsync(Token);
            Assert.NotEqual(before, HolderOf(id));
        }

        await _cluster.WaitUntilReadyAsync(Token);
        await DeleteTopicAndObjectsAsync();
    }

    [Fact]
    public async Task Store_OfAnEarlierRelease_NeedsNoClaim()
    {
        await StartMountedAsync(brokers: 1);
        await OffloadAsync(0);
        await WaitForHoldersAsync();

        await RestartAllAsync(id =>
        {
            File.Delete(Path.Combine(_cluster.OptionsOf(id).DataDirectory, "HOLDER"));
            Directory.Delete(Path.Combine(ClusterFolder, "holders"), recursive: true);
        });

        await WaitForHoldersAsync();
        await DeleteTopicAndObjectsAsync();
    }

    private static void CopyDirectory(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private void UseClone(int id)
    {
        var options = _cluster.OptionsOf(id);
        CopyDirectory(options.DataDirectory, options.DataDirectory + ".clone");
        options.DataDirectory += ".clone";
    }

    private void UseOriginal(int id)
    {
        var options = _cluster.OptionsOf(id);
        options.DataDirectory = Path.ChangeExtension(options.DataDirectory, null);
    }

    private async Task RestartAllAsync(Action<int> whileStopped)
    {
        foreach (var id in _cluster.Ids)
        {
            await _cluster.StopBrokerAsync(id, abruptly: true);
        }

        foreach (var id in _cluster.Ids)
        {
            whileStopped(id);
            await _cluster.StartBrokerAsync(id, Token);
        }

        await _cluster.WaitUntilReadyAsync(Token);
        await _client.DisposeAsync();
        _client = _cluster.CreateClient();
    }

    /// <summary>Returns the reason that a broker gives. Fails if one of the objects is deleted instead.</summary>
    private async Task<string> WaitForRefusalAsync(string[] kept)
    {
        while (true)
        {
            var status = await CallAsync<DescribeTieringRequest, DescribeTieringResponse>(new());
            Assert.Empty(kept.Except(Objects));
            if (status.Failures.FirstOrDefault(static one => one is { Operation: "Own", Count: > 2 }) is { } refusal)
            {
                return refusal.Message;
            }

            await Task.Delay(20, Token);
        }
    }

    private async Task DeleteTopicAndObjectsAsync()
    {
        await _client.Admin.DeleteTopicAsync("t", Token);
        await UntilStoreAsync(() => Objects.Length == 0);
    }

    private string? HolderOf(int id)
    {
        var path = Path.Combine(ClusterFolder, "holders", $"{id}");
        return File.Exists(path) ? File.ReadAllText(path) : null;
    }

    private Task WaitForHoldersAsync() => UntilStoreAsync(() => _cluster.Ids.All(id => HolderOf(id) is not null));

    private Task WaitForRenewalAsync(int id, string? before) => UntilStoreAsync(() => HolderOf(id) != before);

    private async Task UntilStoreAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(20, Token);
        }
    }
}
