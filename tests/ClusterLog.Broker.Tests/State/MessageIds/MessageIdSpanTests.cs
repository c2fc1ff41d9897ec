using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Tests.State.MessageIds;

public class MessageIdSpanTests
{
    [Fact]
    public void Apply_OfPassingTime_LetsGoOfWhatIsOlderThanIsKept_AndKnowsAgesInBetween()
    {
        var span = new MessageIdSpan();
        span.Add(10, 12);
        span.Apply(new MessageIdClockCommand(100, KeepMs: 50));
        span.Add(20, 25);
        span.Apply(new MessageIdClockCommand(130, KeepMs: 50));
        span.Apply(new MessageIdClockCommand(140, KeepMs: 50));
        span.Add(30, 31);
        Assert.Equal((10, 31, 140), (span.From, span.End, span.ClockMs));
        Assert.Equal([new MessageIdMark(12, 100), new MessageIdMark(25, 130)], span.Marks);
        Assert.Equal((40L, 10L, null), (span.AgeOf(11), span.AgeOf(24), span.AgeOf(30)));

        span.Apply(new MessageIdClockCommand(150, KeepMs: 50));
        Assert.Equal(12, span.From);
        span.Apply(new MessageIdClockCommand(199, KeepMs: 50));
        Assert.Equal(25, span.From);
        Assert.False(span.IsEmpty);
        span.Apply(new MessageIdClockCommand(200, KeepMs: 50));
        Assert.True(span.IsEmpty);
        Assert.Equal((0, 0, 0, 0), (span.From, span.End, span.ClockMs, span.Marks.Count));
    }

    [Fact]
    public void Apply_AgainAndAgainInAShortTime_AddsFewMarks_AndTheLastIdsGoToo()
    {
        var span = new MessageIdSpan();
        for (var time = 1; time <= 1_000; time++)
        {
            span.Add(time, time + 1);
            span.Apply(new MessageIdClockCommand(time, KeepMs: 160));
            Assert.InRange(span.Marks.Count, 1, MessageIdSpan.MarksPerWindow);
        }

        span.Apply(new MessageIdClockCommand(1_010, KeepMs: 160));
        span.Apply(new MessageIdClockCommand(1_170, KeepMs: 160));
        Assert.True(span.IsEmpty);
    }

    [Fact]
    public void Apply_OfAnEarlierTime_ChangesNothing()
    {
        var span = new MessageIdSpan(0, 5, clockMs: 100, []);
        span.Apply(new MessageIdClockCommand(90, KeepMs: 50));
        Assert.Equal((100, new MessageIdMark(5, 100)), (span.ClockMs, Assert.Single(span.Marks)));
    }

    [Theory]
    [InlineData("9306" + "64" + "32")]
    [InlineData("9406" + "64" + "32" + "c0")]
    public void Decode_OfAClock_GivesIt(string bytes) =>
        Assert.Equal(new MessageIdClockCommand(100, 50), PartitionCommandCodec.Decode(Convert.FromHexString(bytes), out _));

    [Fact]
    public void Encode_OfCommands_GivesGoldenBytes_ThatReadBack()
    {
        var clock = new MessageIdClockCommand(100, 50);
        var duplicates = new DuplicatesCommand(7, 1, new AppendedBatch(5, 3, 300));
        Assert.Equal("93066432", Convert.ToHexStringLower(clock.Encode().Span));
        Assert.Equal("9607070105" + "03cd012c", Convert.ToHexStringLower(PartitionCommandCodec.Encode(duplicates).Span));
        Assert.Equal(clock, PartitionCommandCodec.Decode(clock.Encode(), out _));
        Assert.Equal(duplicates, PartitionCommandCodec.Decode(PartitionCommandCodec.Encode(duplicates), out _));
        Assert.Null(PartitionCommandCodec.Decode(Convert.FromHexString("960707ff050307"), out var error));
        Assert.Contains("epoch of at least 0, found -1", error, StringComparison.Ordinal);
        Assert.Null(PartitionCommandCodec.Decode(Convert.FromHexString("920664"), out error));
        Assert.Contains("at least 2 fields, found one of 1", error, StringComparison.Ordinal);
    }
}
