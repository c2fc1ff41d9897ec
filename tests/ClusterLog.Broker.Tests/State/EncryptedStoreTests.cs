using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Tests.State;

/// <summary>The stores that spill digests to disk read them back, and expose them only without a cipher.</summary>
public sealed class EncryptedStoreTests : IDisposable
{
    private const int Keys = 40_000;

    private static readonly GroupId Group = new(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("clusterlog-stores-").FullName;
    private readonly DataCipher _cipher = new([EncryptionKey.Generate()]);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task KeyStore_OnceEncrypted_DeletesThePlaintextAndRecoversItsOwnCheckpoint()
    {
        foreach (var cipher in new[] { null, _cipher })
        {
            using (var store = KeyStore.Open(_folder, 1 << 20, out _, cipher))
            {
                Assert.Null(store.Find(Group, Digest(1)));
                for (var i = 1; i <= Keys; i++)
                {
                    store.Put(Group, Digest(i), i, isDeletion: false);
                }

                await store.CheckpointAsync(TestContext.Current.CancellationToken);
            }

            Assert.Equal((cipher is null, cipher is null), (IsOnDisk(1), IsOnDisk(Keys)));
        }

        using var again = KeyStore.Open(_folder, 1 << 20, out var whyEmpty, new DataCipher(_cipher.Keys));
        Assert.Null(whyEmpty);
        Assert.All(Enumerable.Range(1, Keys / 400), i => Assert.Equal(i * 400, again.Find(Group, Digest(i * 400))));
        Assert.Null(again.Damage);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void MessageIdStore_Spilled_HidesDigestsIfEncrypted(bool isEncrypted)
    {
        using (var store = new MessageIdStore(_folder, 10_000_000, isEncrypted ? _cipher : null))
        {
            store.Add(Group, [.. Enumerable.Range(1, 400_000).Select(i => (Digest(i), new MessageIdPlace(i, 0)))], long.MaxValue);
            Assert.Equal(new MessageIdPlace(1, 0), store.Find(Group, Digest(1)));
            Assert.Null(store.Damage);
        }

        Assert.Equal(!isEncrypted, IsOnDisk(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TimetableBlocks_Written_HideKeyHashesIfEncrypted(bool isEncrypted)
    {
        var blocks = new TimetableBlocks(isEncrypted ? _cipher : null);
        SortedRecord[] records = [.. Enumerable.Range(1, TimetableBlocks.RecordsMax).Select(i => new SortedRecord(i, Key: Digest(i).High))];
        using (var file = LocalDisk.Create(PortableIo.IsSelected, _folder, WalSyncMode.None).Open("timetable", FileUse.Create))
        {
            var (full, partial) = (blocks.Write(file, records), blocks.Write(file, records.AsSpan(0, 3)));
            Assert.Equal(records, blocks.Read(file, full));
            Assert.Equal(records[..3], blocks.Read(file, partial));
        }

        Assert.Equal(!isEncrypted, IsOnDisk(1));
    }

    private static KeyDigest Digest(int i) => new(unchecked((ulong)i * 0x9E3779B97F4A7C15), 1);

    private bool IsOnDisk(int i) => Directory.GetFiles(_folder, "*", SearchOption.AllDirectories)
        .Any(path => File.ReadAllBytes(path).AsSpan().IndexOf(BitConverter.GetBytes(Digest(i).High)) >= 0);
}
