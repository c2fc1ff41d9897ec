using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;

namespace ClusterLog.Broker.Tests.State.Partitions;

public sealed class BackupCommandTests
{
    [Fact]
    public void Holds_KeepTheirFirstOffset_AndAreNotRenewedOnceEnded()
    {
        var holds = BackupHolds.None.Apply(new(1, 100), 5).Apply(new(2, 100), 7).Apply(new(1, 200, IsRenewal: true), 9);
        holds = PartitionStateCodec.Decode(PartitionStateCodec.Encode(new(9, 9, 0, 0, new()) { Holds = holds })).Holds!;
        Assert.Equal([(2L, 7L, 100L), (1L, 5L, 200L)], holds.All.ToList());
        Assert.Equal(7, holds.Apply(new(1, 0), 9).Apply(new(1, 300, IsRenewal: true), 0).From);

        var full = Enumerable.Range(3, BackupHolds.CountMax - 1).Aggregate(holds, static (all, id) => all.Apply(new(id, 300), 9));
        Assert.Equal((true, false), (full.Contains(1), full.Contains(2)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ImportCommand_WithRandomDamage_IsRejectedOrReadConsistently(bool hasTimes)
    {
        var (table, queue) = (new QueueTable { Freed = new([(20, 25)]) }, new PartitionQueue(new(3), 40));
        queue.Runs.Add(new(10, 12, RunState.Leased) { Token = 8, At = 1000, Deliveries = 2 });
        queue.Aside.Add(30, 35);
        table.Add(queue);
        var times = new AppendTimes(trackedFrom: 8);
        times.Add(50, 1_000);
        var command = new ImportCommand(5, 7, 900, table) { SortedFrom = 6, Times = hasTimes ? times : null };
        var intact = command.Encode().ToArray();
        Assert.Equal(hasTimes ? 50 : 25, command.EndOffsetMin);
        Assert.Equal(intact, Recode(intact));
        for (var seed = 0; seed < 5_000; seed++)
        {
            var (random, damaged) = (new Random(seed), intact.ToArray());
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            Assert.True(Recode(damaged) is not { } read || read.SequenceEqual(Recode(read)!), $"Seed {seed}");
            Assert.Null(Recode(intact[..(seed % intact.Length)]));
        }

        static byte[]? Recode(byte[] bytes) => (PartitionCommandCodec.Decode(bytes, out _) as ImportCommand)?.Encode().ToArray();
    }
}
