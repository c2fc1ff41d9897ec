using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.State.Partitions;

public sealed class PartitionIdTests
{
    private const string StoredHex = "94" + "92" + "920205" + "920709" + "0b" + "920302" + "920904";

    private static readonly StoredIds Stored = new([new(2, 5), new(7, 9)], Newest: 11, [(3, 5)], new(9, 4));

    [Fact]
    public void Checkpoint_WithIds_EndsWithTheGoldenBytes()
    {
        var bytes = PartitionStateCodec.Encode(new(10, 3, 0, 0, new ProducerTable()) { Ids = Stored });

        Assert.EndsWith("c0" + StoredHex, Hex(bytes[StateEnvelope.HeaderBytes..]), StringComparison.Ordinal);
        Assert.Equal(Hex(bytes), Hex(PartitionStateCodec.Encode(PartitionStateCodec.Decode(bytes))));
    }

    [Fact]
    public void Import_WithIds_EndsWithTheGoldenBytesAndRejectsUnorderedMarks()
    {
        var bytes = new ImportCommand(2, 0, 0, new()) { Ids = Stored }.Encode();
        var unordered = new ImportCommand(2, 0, 0, new()) { Ids = Stored with { Marks = [new(7, 9), new(2, 5)] } };

        Assert.EndsWith("c0" + StoredHex, Hex(bytes), StringComparison.Ordinal);
        Assert.Equal(Hex(bytes), Hex(((ImportCommand)PartitionCommandCodec.Decode(bytes, out _)!).Encode()));
        Assert.Null(PartitionCommandCodec.Decode(unordered.Encode(), out _));
    }

    [Fact]
    public void Marks_OfManyBatches_StayFewAndEvenAndBoundEveryId()
    {
        const int Batches = 5_000;
        var (random, marks, times) = (new Random(1), new IdMarks([new(0, 1)], newest: 1), new long[Batches]);
        for (var i = 0; i < Batches; i++)
        {
            var timestamp = i + random.Next(1, 5);
            times[i] = Math.Max(marks.Newest, timestamp);
            var batch = new LogEntry(default, default, EntryKind.Data, i, 1, timestamp, default);
            marks.Append(batch, ((long)i << 20, (i + 1L) << 20), keepsRecent: true);
        }

        marks.TrimTo(100, Batches);

        Assert.InRange(marks.All.Count, 200, IdMarks.MarksMax);
        Assert.InRange(marks.From, 100 - (Batches / 100), 100);
        for (var offset = 100; offset < Batches; offset++)
        {
            var (bounds, (found, isExact)) = (marks.BoundsAt(offset, Batches), marks.Locate(times[offset], Batches));
            var first = Array.IndexOf(times, times[offset]);
            Assert.InRange(times[offset], bounds.Low, bounds.High);
            Assert.InRange(found, isExact ? first : first - (Batches / 100), Math.Max(first, marks.From));
        }
    }

    [Fact]
    public void HiddenOffsets_AfterRandomChanges_MatchASet()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var (random, hidden, expected) = (new Random(seed), new HiddenOffsets(), new SortedSet<long>());
            for (var step = 0; step < 20; step++)
            {
                var (first, length, start) = (random.Next(80), random.Next(1, 8), random.Next(step));
                hidden.TryAdd([(first, first + length)]);
                hidden.TrimTo(start);
                expected.UnionWith(Offsets([(first, first + length)]));
                expected.RemoveWhere(offset => offset < start);
            }

            var (from, to) = (random.Next(50), random.Next(50, 99));
            var gaps = OffsetRanges.Of(Offsets([(from, to)]).Except(expected));
            Assert.True(OffsetRanges.Of(expected).SequenceEqual(hidden.Ranges), $"Seed {seed}");
            Assert.True(gaps.SequenceEqual(hidden.Gaps(from, to)), $"Seed {seed}");
            Assert.True(gaps.SequenceEqual(hidden.GapsBackwards(from, to).Reverse()), $"Seed {seed}");
            Assert.Equal((seed, expected.Count), (seed, hidden.Count));
        }

        static IEnumerable<long> Offsets((long First, long End)[] ranges) =>
            ranges.SelectMany(static range => Enumerable.Sequence(range.First, range.End - 1, 1));
    }

    [Fact]
    public void HiddenOffsets_AtTheLimit_TakeOnlyRangesThatJoinOthers()
    {
        var hidden = new HiddenOffsets();
        var ranges = Enumerable.Range(0, HiddenOffsets.RangesMax).Select(static i => (4L * i, (4L * i) + 1));
        Assert.True(hidden.TryAdd([.. ranges]));

        Assert.False(hidden.TryAdd([(1, 2), (6, 7)]));
        Assert.False(hidden.Contains(1));
        Assert.True(hidden.TryAdd([(1, 4)]));
        Assert.True(hidden.TryAdd([(6, 7)]));
    }

    private static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexStringLower(bytes.Span);
}
