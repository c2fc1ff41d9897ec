using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.Controllers.Compaction;

public sealed class KeyStoreTests : IDisposable
{
    private const long MemoryBytes = 1 << 20;
    private const int SpilledKeys = 16_000;

    private readonly string _folder =
        Path.Combine(Directory.CreateTempSubdirectory("clusterlog-keys-").FullName, "keys");

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_folder)!, recursive: true);

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Open_AfterACheckpoint_FindsWhatItHeld_AndNothingLater()
    {
        using (var store = Open())
        {
            Put(store, count: 100_000, version: 0);
            store.SetPosition(new GroupId(1), new LogIndex(5), new Term(3));
            await store.CheckpointAsync(Cancelled);
            Put(store, count: 1000, version: 1);
            store.SetPosition(new GroupId(1), new LogIndex(6), new Term(4));
        }

        using var again = Open();
        Assert.Equal(new LogIndex(5), again.PositionOf(new GroupId(1)));
        Assert.Equal(new Term(3), again.TermOf(new GroupId(1)));
        Assert.Equal(LogIndex.Zero, again.PositionOf(new GroupId(2)));
        Check(again, count: 100_000, version: 0);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Find_OfMoreKeysThanMemoryHolds_ReadsFromDisk_ThroughCheckpointsAndUpdates()
    {
        using var store = Open();
        for (var version = 0; version < 6; version++)
        {
            Put(store, count: 60_000, version);
            await store.CheckpointAsync(Cancelled);
        }

        Check(store, count: 60_000, version: 5);
        Assert.Null(store.Damage);
    }

    [Fact]
    public void Open_WithoutACheckpoint_IsEmpty()
    {
        using (var store = Open())
        {
            Put(store, count: 10, version: 0);
        }

        using var again = Open();
        Assert.Null(again.Find(new GroupId(1), Key(1)));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Open_OfAnyDamagedFile_IsEmpty_OrTheDamageIsFoundWhenItIsRead()
    {
        using (var store = Open())
        {
            Put(store, count: 100_000, version: 0);
            await store.CheckpointAsync(Cancelled);
        }

        foreach (var path in Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories).ToArray())
        {
            var bytes = await File.ReadAllBytesAsync(path, Cancelled);
            if (bytes.Length == 0)
            {
                continue;
            }

            var copy = _folder + "-copy";
            CopyFolder(_folder, copy);
            bytes[bytes.Length / 2] ^= 0x10;
            await File.WriteAllBytesAsync(path.Replace(_folder, copy, StringComparison.Ordinal), bytes, Cancelled);
            using (var store = KeyStore.Open(copy, MemoryBytes, out _))
            {
                for (var i = 0; i < 100_000 && store.Damage is null; i++)
                {
                    var found = store.Find(new GroupId(1), Key(i));
                    if (store.Damage is null && store.PositionOf(new GroupId(1)) > LogIndex.Zero)
                    {
                        Assert.Equal(Expected(i, 0), found);
                    }
                }
            }

            Directory.Delete(copy, recursive: true);
        }
    }

    [Theory]
    [InlineData(2 << 20, 1 << 20, false)]
    [InlineData(1 << 20, 5_000_000, false)]
    [InlineData(3 << 20, 2 << 20, true)]
    public async Task Open_WithAnotherMemorySize_KeepsTheCheckpointOnlyForTheSameLayout(long before, long after, bool isKept)
    {
        await SaveAsync(before);
        using var store = KeyStore.Open(_folder, after, out var whyEmpty);
        Assert.Equal((isKept, isKept), (whyEmpty is null, store.PositionOf(new GroupId(1)) > LogIndex.Zero));
        Put(store, isKept ? 0 : SpilledKeys, version: 0);
        Check(store, SpilledKeys, version: 0);
    }

    [Fact]
    public void Layout_OfAnyAcceptedSize_FitsTheSettingAndTheMachine()
    {
        for (var bytes = 1L << 20; bytes <= 1L << 40; bytes += bytes / 3)
        {
            foreach (var available in new[] { 300_000_000, 1L << 42 })
            {
                var layout = KeyStoreLayout.For(bytes, available);
                var allowed = Math.Min(bytes, available / 2);
                Assert.InRange((64L << layout.BucketBits) + (1L << layout.MemoryBits), allowed / 4, allowed);
                Assert.InRange(layout.PageBits, 14, Math.Min(layout.SegmentBits, layout.MemoryBits - 5));
            }
        }
    }

    [Fact]
    public async Task Open_RepeatedlyWithoutACheckpointInBetween_KeepsTheCheckpoint()
    {
        await SaveAsync();
        await SaveAsync();
        Open().Dispose();
        Open().Dispose();
        using var store = Open();
        Check(store, SpilledKeys, version: 0);
        Assert.Null(store.Damage);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0.0)]
    [InlineData(0.5)]
    public async Task Open_AnyFileMissingOrTruncated_IsEmpty(double? partKept)
    {
        await SaveAsync();
        var paths = Directory.GetFiles(_folder, "*", SearchOption.AllDirectories);
        Assert.Contains(Path.Combine(_folder, "log.0"), paths);
        foreach (var path in paths)
        {
            var copy = _folder + "-copy";
            CopyFolder(_folder, copy);
            FileDamage.TruncateOrDelete(path.Replace(_folder, copy, StringComparison.Ordinal), partKept);
            using var store = KeyStore.Open(copy, MemoryBytes, out _);
            Assert.Equal((path, LogIndex.Zero), (path, store.PositionOf(new GroupId(1))));
        }
    }

    [Fact]
    public async Task Open_CheckpointWithoutARecordedLayout_IsEmpty()
    {
        await SaveAsync();
        File.Move(Path.Combine(_folder, "manifest.v2"), Path.Combine(_folder, "manifest"));
        using var store = Open();
        Assert.Equal(LogIndex.Zero, store.PositionOf(new GroupId(1)));
        Assert.False(File.Exists(Path.Combine(_folder, "manifest")));
    }

    [Fact]
    public async Task Find_LogTruncatedWhileOpen_ReportsDamage()
    {
        await SaveAsync();
        using var store = Open();
        FileDamage.TruncateOrDelete(Path.Combine(_folder, "log.0"), partKept: 0);
        store.Find(new GroupId(1), Key(1));
        Assert.Contains("truncated", store.Damage, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Checkpoint_WriteFails_NeverSucceedsAfterwards()
    {
        using var store = Open();
        Put(store, count: 10, version: 0);
        var obstacle = Path.Combine(_folder, "checkpoint");
        await File.WriteAllTextAsync(obstacle, "", Cancelled);
        await Assert.ThrowsAsync<IOException>(() => store.CheckpointAsync(Cancelled));
        File.Delete(obstacle);
        await Assert.ThrowsAsync<IOException>(() => store.CheckpointAsync(Cancelled));
        Assert.Empty(Directory.GetFiles(_folder, "manifest*"));
    }

    private async Task SaveAsync(long memoryBytes = MemoryBytes)
    {
        using var store = KeyStore.Open(_folder, memoryBytes, out _);
        Put(store, SpilledKeys, version: 0);
        await store.CheckpointAsync(Cancelled);
    }

    private static KeyDigest Key(int i) => KeyDigest.Of(BitConverter.GetBytes(i));

    private static long? Expected(int i, int version) =>
        (i + version) % 7 == 0 ? ~((version * 1_000_000L) + i) : (version * 1_000_000L) + i;

    private static void Put(KeyStore store, int count, int version)
    {
        for (var i = 0; i < count; i++)
        {
            var isDeletion = Expected(i, version) < 0;
            store.Put(new GroupId(1), Key(i), (version * 1_000_000L) + i, isDeletion);
        }

        store.SetPosition(new GroupId(1), new LogIndex(1), new Term(1));
    }

    private static void Check(KeyStore store, int count, int version)
    {
        for (var i = 0; i < count; i += 7 - (i % 3))
        {
            Assert.Equal(Expected(i, version), store.Find(new GroupId(1), Key(i)));
        }

        Assert.Null(store.Find(new GroupId(2), Key(1)));
        Assert.Null(store.Find(new GroupId(1), Key(count + 1)));
    }

    private static void CopyFolder(string from, string to)
    {
        foreach (var path in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = path.Replace(from, to, StringComparison.Ordinal);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(path, target);
        }
    }

    private KeyStore Open()
    {
        var store = KeyStore.Open(_folder, MemoryBytes, out var whyEmpty);
        Assert.Null(whyEmpty);
        return store;
    }
}
