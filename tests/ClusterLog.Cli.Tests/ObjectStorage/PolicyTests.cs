using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Backup;
using ClusterLog.Backup.Scheduling;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Client.Testing;
using ClusterLog.Storage.Encryption;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Cli.Tests.ObjectStorage;

/// <summary>
/// Runs each use of S3 with only its documented policy, in a bucket with Object Lock. Nothing may be denied, so the
/// policy is enough. Each grant must be the only one that allows some request, so none is superfluous.
/// </summary>
public sealed class PolicyTests : IAsyncLifetime, IBackupHost
{
    private const int TieredRecords = 8;

    private readonly LockedBucket _bucket = new();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));
    private readonly ConcurrentQueue<string> _warnings = new();
    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private CancellationToken Token => _limit.Token;

    private BackupRun Run => new(1, _warnings.Enqueue);

    public async ValueTask InitializeAsync() => await _bucket.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        await _bucket.DisposeAsync();
        _limit.Dispose();
    }

    IBackupHost.ClusterSnapshot? IBackupHost.Read() => null;

    ClusterLogClient IBackupHost.Connect() => _cluster.CreateClient();

    BackupRepository IBackupHost.OpenRepository() =>
        Open(new([.. IamPolicy.Taking.Grants, .. IamPolicy.Pruning.Grants]));

    [Fact]
    public async Task TieredStorage_ThroughAFailedUploadAndADeletion_NeedsExactlyItsPolicy()
    {
        await StartTieringAsync();
        var failed = new TaskCompletionSource<string>();
        _bucket.FailsWrite = key => IsSegment(key) && failed.TrySetResult(key);
        await FillTieredTopicAsync();

        // What a broker leaves when it is killed during an upload, or before it commits one.
        var orphan = await failed.Task.WaitAsync(Token);
        _bucket.BeginUpload(orphan);
        using var store = _bucket.Open(IamPolicy.Everything);
        await store.PutAsync(orphan["prod/".Length..], AsyncEnumerable.Empty<ReadOnlyMemory<byte>>(), Token);

        await UntilAsync(() => _bucket.Uploads.IsEmpty && !_bucket.Keys.Contains(orphan));
        Assert.Contains(_bucket.Keys, IsSegment);
        await _client.Admin.DeleteTopicAsync("t", Token);
        await UntilAsync(() => !_bucket.Keys.Any(IsSegment));
        AssertNeedsExactly(IamPolicy.Tiering);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task TieredStorage_RewritingObjectsToEncryptThem_NeedsNoOtherRight()
    {
        var options = await StartTieringAsync();
        await FillTieredTopicAsync();
        await UntilAsync(() => _bucket.Keys.Count(IsSegment) >= 3);
        await _cluster.StopBrokerAsync();
        var plaintext = Array.FindAll(_bucket.Keys, IsSegment);

        options.Encryption.KeyFile = Path.Combine(_cluster.Folder, "master.key");
        var key = MasterKeyFile.Encode(EncryptionKey.Generate());
        await File.WriteAllBytesAsync(options.Encryption.KeyFile, key, Token);
        await _cluster.StartBrokerAsync(1, Token);

        await UntilAsync(() => !_bucket.Keys.Intersect(plaintext).Any());
        var records = await _client.ConsumeAsync(new() { Topic = "t", UntilEnd = true }, Token).CountAsync(Token);
        Assert.Equal(TieredRecords, records);
        Assert.Empty(_bucket.Denied);
    }

    [Fact]
    public async Task Backups_ThroughInterruptions_NeedExactlyTheirPolicies()
    {
        await StartAsync(new() { Topics = ["t"] });
        await ProduceAsync("a");
        await InterruptBackupAsync();
        var clusterId = (await CreateAsync(IamPolicy.Taking)).ClusterId!;
        Assert.Empty(_bucket.Uploads);
        Assert.Single(_bucket.Keys, static key => key.EndsWith(".started", StringComparison.Ordinal));

        await ProduceAsync("b");
        var schedule = new BackupSchedule(TimeSpan.FromDays(1), TimeSpan.Zero);
        var scheduled = new ScheduledBackup(new(1, schedule, "s3", Keep: 2), this, _client.Access, NullLogger.Instance);
        var state = ScheduleState.Decode(entry: null, clusterId);
        Assert.Null((await scheduled.RunAsync(state, TimeProvider.System.GetUtcNow(), Token)).Error);
        AssertNeedsExactly(IamPolicy.Taking);

        using var reading = Open(IamPolicy.Restoring);
        var manifest = (await reading.FindAsync(id: null, Token)).ReadManifest(cipher: null);
        await reading.VerifyAsync(manifest, Run, Token);
        await new BackupRestorer(_client.Access, reading, Run).RestoreAsync(manifest, "copy", 0, Token);
        var restored = _client.ConsumeAsync(new() { Topic = "copy", UntilEnd = true }, Token)
            .Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span));
        Assert.Equal(["a", "b"], await restored.ToListAsync(Token));
        AssertNeedsExactly(IamPolicy.Restoring);

        using var pruning = Open(IamPolicy.Pruning);
        Assert.Single((await new BackupPruner(pruning, _warnings.Enqueue).PruneAsync(1, null, Token)).Deleted);
        await InterruptBackupAsync();
        await new BackupPruner(pruning, _warnings.Enqueue).PruneAsync(0, clusterId, Token);
        Assert.Equal(["prod/location.id"], _bucket.Keys);
        Assert.Empty(_bucket.Uploads);
        AssertNeedsExactly(IamPolicy.Pruning);
    }

    [Fact]
    public async Task Backup_WithoutARightToCleanUp_IsCompleteAndNamesTheRight()
    {
        await StartAsync(new() { Topics = ["t"] });
        await ProduceAsync("a");
        string[] actions = ["s3:ListBucketMultipartUploads", "s3:AbortMultipartUpload", "s3:DeleteObject"];
        foreach (var action in actions)
        {
            await InterruptBackupAsync();

            var summary = await CreateAsync(IamPolicy.Taking.Without(action));

            Assert.Contains($"prod/backups/{summary.Id}.manifest", _bucket.Keys);
            Assert.Contains($"needs {action}:", Assert.Single(_warnings), StringComparison.Ordinal);
            _warnings.Clear();
        }
    }

    private static bool IsSegment(string key) => key.EndsWith(".seg", StringComparison.Ordinal);

    private async Task<BrokerOptions> StartTieringAsync()
    {
        BrokerOptions? configured = null;
        await StartAsync(new()
        {
            Topics = ["t"],
            Configure = options =>
            {
                configured = options;
                (options.Storage.SegmentFlushBytes, options.Storage.SegmentFlushInterval) = (1, TimeSpan.Zero);
                options.TieredStorage.Open = _ => _bucket.Open(IamPolicy.Tiering);
                options.TieredStorage.CollectInterval = TimeSpan.FromMilliseconds(200);
            },
        });
        return configured!;
    }

    private async Task FillTieredTopicAsync()
    {
        Dictionary<string, string> tiered = new() { ["remote.storage"] = "true", ["local.retention.bytes"] = "16KiB" };
        await _client.Admin.AlterTopicAsync("t", tiered, Token);
        await ProduceAsync([.. Enumerable.Repeat(new string('x', 8_000), TieredRecords)]);
    }

    private void AssertNeedsExactly(IamPolicy policy)
    {
        Assert.Empty(_bucket.Denied);
        Assert.Empty(_warnings);
        Assert.Empty(policy.Grants.Except(_bucket.Used.Keys));
        _bucket.Used.Clear();
    }

    // It leaves a marker, an orphaned segment, and unfinished uploads of a segment and of the manifest.
    private async Task InterruptBackupAsync()
    {
        _bucket.FailsWrite = static key => key.EndsWith(".manifest", StringComparison.Ordinal);
        var error = await Assert.ThrowsAsync<IOException>(() => CreateAsync(IamPolicy.Everything, isFull: true));
        Assert.EndsWith("HTTP 400 Interrupted: Interrupted.", error.Message, StringComparison.Ordinal);
        _bucket.FailsWrite = static _ => false;
        var marker = _bucket.Keys.Last(static key => key.EndsWith(".started", StringComparison.Ordinal));
        var segment = $"{Path.GetFileNameWithoutExtension(marker)}.segment";
        _bucket.BeginUpload(_bucket.Keys.First(key => key.EndsWith(segment, StringComparison.Ordinal)));
        _bucket.BeginUpload(Path.ChangeExtension(marker, "manifest"));
    }

    private async Task<BackupSummary> CreateAsync(IamPolicy policy, bool isFull = false)
    {
        using var repository = Open(policy);
        return await new BackupWriter(_client.Access, repository, Run).CreateAsync(isFull, Token);
    }

    private BackupRepository Open(IamPolicy policy) => new(_bucket.Open(policy), cipher: null);

    private async Task StartAsync(TestClusterOptions options)
    {
        _cluster = await TestCluster.StartAsync(options, Token);
        _client = _cluster.CreateClient();
    }

    private async Task ProduceAsync(params string[] values)
    {
        await using var producer = _client.CreateProducer();
        foreach (var value in values)
        {
            await producer.ProduceAsync(new ProducerRecord("t", Encoding.UTF8.GetBytes(value)), Token);
        }
    }

    private async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            Assert.Empty(_bucket.Denied);
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
        }
    }
}
