using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <content>Records that come again keep their priority.</content>
public sealed partial class SortedQueueTests
{
    [Theory]
    [InlineData(FeatureLevel.KeptPriorities, new long[] { 2, 1, 3, 0, 4 })]
    [InlineData(FeatureLevel.KeptPriorities - 1, new long[] { 0, 1, 2, 3, 4 })]
    public void Retries_AmongNewRecords_GoByPriority_OnceAllBrokersKeepIt(int level, long[] expected)
    {
        _cluster.Level = level;
        FailWithPriorities(1, 5);
        Produce([.. new byte[] { 9, 5, 1 }.Select(static priority => new DeliveryAttributes(priority, 0, ""))]);

        Peek(WorkState.Ready);
        _post.Settle();
        Assert.Equal(expected, Peek(WorkState.Ready));
        Assert.Equal(expected, expected.SelectMany(_ => Receive(1)));
    }

    [Fact]
    public void Retries_WithALeaderThatIsNew_GoByPriority()
    {
        FailWithPriorities(1, 9, 5);
        _cluster.Cut(1);
        var next = _cluster.AwaitLeader(_info.Group).Id;

        Assert.Equal([1, 2, 0], Enumerable.Range(0, 3).SelectMany(_ => Receive(next)));
    }

    [Fact]
    public void RedrivenRecord_WhosePriorityIsForgotten_GoesFirst()
    {
        Produce(new DeliveryAttributes(9, 0, ""), new DeliveryAttributes(5, 0, ""));
        Assert.Equal([ErrorCode.None], Settle(1, HandQueue.Ack(Ask(1).Leases.Single())));
        Assert.Equal([ErrorCode.None], Settle(1, new SettledItem(0, 1, 0, SettleVerb.Redeliver, 0, "")));

        Assert.Equal([0], Receive(1));
    }

    /// <summary>Produces a record of each priority. All fail, and are due at once.</summary>
    private void FailWithPriorities(params byte[] priorities)
    {
        Produce([.. priorities.Select(static priority => new DeliveryAttributes(priority, 0, ""))]);
        foreach (var lease in Ask(1, recordsMax: priorities.Length).Leases)
        {
            Assert.Equal([ErrorCode.None], Settle(1, HandQueue.Item(lease, SettleVerb.Fail)));
        }
    }
}
