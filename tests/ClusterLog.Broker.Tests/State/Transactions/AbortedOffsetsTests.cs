using System.Buffers;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Transactions;

public sealed class AbortedOffsetsTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Operations_Random_MatchAPlainListAndTheReleasedFormat(int seed)
    {
        var random = new Random(seed);
        var (aborted, model, next) = (default(AbortedOffsets), new List<(long First, long End)>(), 0L);
        List<(long First, long End)>[] open = [[], [], []];
        for (var step = 0; step < 3_000; step++)
        {
            var (transaction, gap) = (open[random.Next(open.Length)], random.Next(3) * random.Next(200));
            transaction.Add((next + gap, next += gap + random.Next(1, 300)));
            if (random.Next(transaction == open[0] ? 150 : 5) > 0)
            {
                continue;
            }

            var start = random.Next(30) == 0 ? random.NextInt64(next + 1) : 0;
            aborted = aborted.Add(transaction).From(start);
            model = [.. model.Concat(transaction).Where(range => range.End > start).Order()];
            transaction.Clear();
            AssertSameAnswers(aborted, model, random, next);
        }

        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        QueueRangesCodec.Write(ref writer, model, start: 0);
        writer.Flush();
        Assert.Equal(output.WrittenSpan.ToArray(), Encode(aborted));
        var reader = new WireReader(output.WrittenMemory);
        AssertSameAnswers(AbortedOffsets.Read(ref reader, next), model, random, next);
    }

    [Fact]
    public void Read_RandomBytes_FailsOrStaysWithinTheEnd()
    {
        var random = new Random(11);
        for (var round = 0; round < 2_000; round++)
        {
            byte[] bytes = [(byte)(0x90 + random.Next(7)), .. random.GetItems<byte>([0, 1, 60, 0xd3, 0xff], 6)];
            var reader = new WireReader(bytes);
            var aborted = AbortedOffsets.Read(ref reader, end: 100);
            Assert.Equal(aborted.CountIn(0, 100), aborted.CountIn(long.MinValue, long.MaxValue));
            Assert.InRange(aborted.RangeCount, 0, reader.Ok ? aborted.CountIn(0, 100) : 0);
        }
    }

    [Fact]
    public void Decode_MoreRangesThanARequestMayHold_KeepsThemAndAdmitsMore()
    {
        const int Ranges = 600_000;
        var everyOther = Enumerable.Range(0, Ranges).Select(static i => (2L * i, (2L * i) + 1));
        var aborted = default(AbortedOffsets).Add([.. everyOther]);
        byte[] withEmptyLedger = [0x92, 0x92, 0x90, 0x90, .. Encode(aborted)];
        var reader = new WireReader(withEmptyLedger, new() { CollectionCountMax = int.MaxValue });
        var read = PartitionTransactions.Read(ref reader, 2 * Ranges);
        var state = new PartitionState(2 * Ranges, 0, 0, 0, new()) { Transactions = read };

        var transactions = PartitionStateCodec.Decode(PartitionStateCodec.Encode(state)).Transactions!;

        Assert.Equal(Ranges, transactions.Aborted.CountIn(0, 2 * Ranges));
        var producer = new ProducerEpoch(7, 0);
        transactions.Ledger.Apply(new(producer, 1, IsCommitted: null), out _);
        Assert.Equal(ErrorCode.None, transactions.Admit(producer, true, FeatureLevel.Resilience).Error);
        Assert.Equal(ErrorCode.InvalidArgument, transactions.Admit(producer, true, FeatureLevel.Distance).Error);
    }

    private static void AssertSameAnswers(
        AbortedOffsets aborted, List<(long First, long End)> model, Random random, long next)
    {
        Assert.Equal(model.Count, aborted.RangeCount);
        for (var i = 0; i < 20; i++)
        {
            var near = model.Count == 0 ? default : model[random.Next(model.Count)];
            var first = (i % 2 == 0 ? near.First : near.End) + random.Next(-2, 2);
            var end = first + 1 + (i % 5 == 0 ? random.NextInt64(next) : random.Next(2));
            var count = model.Sum(range => Math.Max(0, Math.Min(end, range.End) - Math.Max(first, range.First)));
            Assert.Equal((count, count > 0), (aborted.CountIn(first, end), aborted.Overlaps(first, end)));
        }
    }

    private static byte[] Encode(AbortedOffsets aborted)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        aborted.Write(ref writer);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }
}
