using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Tests.Wal;

public sealed class WalBlockTests
{
    [Fact]
    public void Finish_WithCopiers_GivesTheBytesOfOneThread()
    {
        using var serial = new WalBlock(4096);
        using var parallel = new WalBlock(4096, copiers: new SyncThreads(4, portable: true));
        for (var seed = 1; seed <= 100; seed++)
        {
            Assert.True(Build(serial, seed).SequenceEqual(Build(parallel, seed)), $"seed {seed}");
        }
    }

    private static ReadOnlySpan<byte> Build(WalBlock block, int seed)
    {
        var random = new Random(seed);
        block.Begin(epoch: 1, (ulong)seed);
        for (var index = 1UL; index <= (ulong)seed; index++)
        {
            var payload = new byte[random.Next(1 << random.Next(19))];
            random.NextBytes(payload);
            block.AddEntry(new(1), new(new(index), new(1), EntryKind.Data, (long)index, 1, 0, payload));
            if (random.Next(5) == 0)
            {
                block.AddGroupRemoved(new(2));
            }
        }

        return block.Finish(syncedThrough: 0);
    }
}
