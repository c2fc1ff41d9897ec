using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>The limits are five records, or exactly six bodies.</summary>
public sealed class AmqpLengthTests : IDisposable
{
    private static readonly string LongKey = new('k', 2_000);

    private readonly TimedTopic _topic = new();

    public AmqpLengthTests() => _topic.Hand.Cluster.HasAmqpQueues = true;

    public void Dispose() => _topic.Dispose();

    [Fact]
    public void DropHead_KeepsTheBodiesThatFit_AlsoWhenTheLimitComesLater()
    {
        _topic.Limit("acked");
        Send(8);
        _topic.Limit("acked subscription depth.bytes");
        _topic.Pass(0);
        Assert.Equal([2, 3, 4, 5, 6, 7], _topic.Waiting);

        Send(1);
        _topic.Pass(0);
        Assert.Equal([3, 4, 5, 6, 7, 8], _topic.Waiting);
    }

    [Theory]
    [InlineData("depth.bytes", 7)]
    [InlineData("depth.records", 5)]
    public void Reject_CountsOnlyTheBodiesOfDueMessages(string limit, int accepted)
    {
        _topic.Limit($"acked subscription {limit} reject");
        Send(8, delay: TimedTopic.Year);
        Send(accepted);

        // The last body is only on disk, and does not count until this publish has had it read.
        _topic.Send();
        _topic.Pass(0);

        Assert.Equal(ErrorCode.QueueFull, _topic.Send().Code);
    }

    [Fact]
    public void DropHead_CountsADelayedMessageOnceItIsDue()
    {
        _topic.Limit("acked subscription depth.records");
        Send(5);
        Send(2, delay: TimedTopic.Hour);
        _topic.Pass(0);
        Assert.Equal([0, 1, 2, 3, 4, 5, 6], _topic.Waiting);

        _topic.Pass(TimedTopic.Hour);
        Assert.Equal([2, 3, 4, 5, 6], _topic.Waiting);
    }

    private void Send(int count, long delay = 0)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.Equal(ErrorCode.None, _topic.Send(delay, key: LongKey).Code);
        }
    }
}
