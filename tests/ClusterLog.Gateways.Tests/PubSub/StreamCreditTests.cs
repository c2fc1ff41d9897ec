using ClusterLog.Client;
using ClusterLog.PubSub.Delivery;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class StreamCreditTests
{
    private const long Token = 7;
    private const int Deadline = 60;

    private readonly Clock _clock = new();
    private readonly StreamCredit _credit;

    public StreamCreditTests()
    {
        _credit = new(1, new(1_000, 0), _clock);
        _credit.Add([new LeasedRecord(new(new("t", 0), new(0), default, null, null, []), Token, 1, 0)], Deadline);
    }

    [Theory]
    [InlineData(Token, Deadline, 100, true)]
    [InlineData(Token, Deadline, 300, false)]
    [InlineData(Token, Deadline + 1, 0, false)]
    [InlineData(Token, Deadline - 1, 0, false)]
    [InlineData(Token + 1, Deadline, 0, false)]
    public void Covers_OnlyAPromptReceiptWithTheSameDeadline(long token, int seconds, int afterMs, bool isCovered)
    {
        _clock.Ms += afterMs;

        Assert.Equal(isCovered, _credit.Covers(0, 0, token, seconds));
    }

    [Fact]
    public void Covers_AfterTheLeaseWasShortened_IsFalse()
    {
        _credit.Covers(0, 0, Token, seconds: 1);

        Assert.False(_credit.Covers(0, 0, Token, Deadline));
    }

    private sealed class Clock : TimeProvider
    {
        public long Ms { get; set; }

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => Ms;
    }
}
