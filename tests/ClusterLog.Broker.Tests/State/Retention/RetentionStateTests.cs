using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>The bounds and encodings of retention's state.</summary>
public sealed class RetentionStateTests
{
    [Fact]
    public void AppendTimes_OfAWeek_StayBounded_AndUnderstateAgesByLessThanATenth()
    {
        const long Minutes = 7 * 24 * 60;
        const long Now = Minutes * 60_000;
        var times = new AppendTimes(0);
        for (var minute = 0L; minute < Minutes; minute++)
        {
            times.Add(minute + 1, minute * 60_000);
        }

        var state = new PartitionState(Minutes, 0, 0, 0, new ProducerTable()) { AppendTimes = times, ExpiredTo = 7 };
        state = PartitionStateCodec.Decode(PartitionStateCodec.Encode(state));
        Assert.Equal((7, AppendTimes.MarksMax), (state.ExpiredTo, state.AppendTimes!.Marks.Count));
        for (var minute = 0L; minute < Minutes; minute++)
        {
            var age = Now - (minute * 60_000);
            Assert.InRange(Now - state.AppendTimes.TimeAt(minute, Now)!.Value, age * 9 / 10, age);
        }
    }

    [Fact]
    public void AppendTimes_FromALeaderWithAFastClock_DoNotBlockExpiry()
    {
        var times = new AppendTimes(0);
        times.Add(5, 1_000_000);
        Assert.Null(times.TimeAt(4, now: 100));
        times.Add(5, 100);
        Assert.Equal((0, 5), (times.SkipOlder(0, cutoff: 100, now: 200), times.SkipOlder(0, cutoff: 101, now: 200)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void DelayedRanges_BeyondTheirMaximum_StillCoverEveryDelayedRecord(int seed)
    {
        var (random, ranges, late) = (new Random(seed), new DelayedRanges(), new List<(long, long)>());
        for (var offset = 0L; offset < 200_000; offset += random.Next(1, 5))
        {
            var dueAt = random.Next(1, 1_000_000);
            ranges.Add(offset, offset + 1, dueAt);
            late.AddRange(dueAt >= 999_000 ? [(offset, offset + 1)] : []);
        }

        Assert.InRange(ranges.DueSince(0, long.MaxValue, 0).Count(), 1, DelayedRanges.RangesMax);
        var covered = ranges.DueSince(0, long.MaxValue, 999_000).ToList();
        Assert.Empty(OffsetRanges.Except(late, covered));
        Assert.InRange(covered.Sum(static range => range.End - range.First), late.Count, 4_000);
    }

    [Fact]
    public void Commands_HaveFixedBytes()
    {
        Assert.Equal("930B0507", Convert.ToHexString(new AppendTimeCommand(5, 7).Encode().Span));
        var expire = new ExpireCommand(new LogIndex(5), 9, [(1, 3), (7, 8)]);
        Assert.Equal("940C05099401020401", Convert.ToHexString(expire.Encode().Span));
    }

    [Theory]
    [InlineData(1)]
    public void Expire_WithRandomDamage_IsRejectedOrStaysWithinItsEnd(int seed)
    {
        var random = new Random(seed);
        for (var i = 0; i < 2_000; i++)
        {
            var bytes = new ExpireCommand(LogIndex.Zero, 90, [(1, 3), (70, 80)]).Encode().ToArray();
            bytes[random.Next(2, bytes.Length)] = (byte)random.Next(256);
            Assert.True(PartitionCommandCodec.Decode(bytes, out var error) is ExpireCommand read
                ? read.Ranges.All(range => range.First >= 0 && range.First < range.End && range.End <= read.End)
                : error is not null);
        }
    }

    [Theory]
    [InlineData(1)]
    public void State_OfRandomMarks_RoundTrips_AndIsRejectedBeyondTheHighWatermark(int seed)
    {
        var random = new Random(seed);
        for (var i = 0; i < 300; i++)
        {
            var (end, at) = (random.NextInt64(1L << random.Next(50)), 0L);
            var times = new AppendTimes(end);
            for (var marks = random.Next(1, 300); marks > 0; marks--)
            {
                times.Add(end += random.Next(1, 1000), at += random.Next());
            }

            var state = new PartitionState(end, 0, 0, 0, new ProducerTable()) { AppendTimes = times, ExpiredTo = random.NextInt64(end) };
            var read = PartitionStateCodec.Decode(PartitionStateCodec.Encode(state));
            Assert.Equal((state.ExpiredTo, times.TrackedFrom), (read.ExpiredTo, read.AppendTimes!.TrackedFrom));
            Assert.Equal(times.Marks, read.AppendTimes.Marks);
            Assert.Throws<InvalidDataException>(() => PartitionStateCodec.Decode(PartitionStateCodec.Encode(state with { HighWatermark = end - 1 })));

            var bytes = new AppendTimeCommand(end, at).Encode();
            Assert.Equal(new AppendTimeCommand(end, at), PartitionCommandCodec.Decode(bytes, out _));
            Assert.Null(PartitionCommandCodec.Decode(bytes[..random.Next(1, bytes.Length)], out _));
        }
    }
}
