using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A partition that remembers two producers. Each record's value is its sequence.</summary>
public sealed class EvictedProducerTests : IDisposable
{
    private const long Producer = 7;
    private const ErrorCode Retry = ErrorCode.LeaderNotAvailable;

    private readonly HandCluster _cluster = new() { Level = FeatureLevel.Resilience };
    private readonly PartitionInfo _info = HandCluster.Info(1);
    private long _other = 100;

    public EvictedProducerTests() => Open(_cluster.Start(1));

    private IEnumerable<string> Stored => _cluster.Fetch(1, _info, 0).Values.Where(static value => value != "other");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Produce_AfterEviction_ContinuesOnItsFirstRetry()
    {
        Send(0);
        Evict();

        Assert.Equal([Retry, Retry], Send(1, 2));
        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.None], Send(1, 2, 1));
        Assert.Equal(["0", "1", "2"], Stored);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void Produce_OldestBatchLostInItsFirstAttempt_KeepsTheOrder(int first)
    {
        Evict();

        Assert.Equal([Retry, Retry], Send(first + 1, first + 2));
        Send(first, first + 1, first + 2);
        Assert.All(Send(first, first + 1, first + 2), static code => Assert.Equal(ErrorCode.None, code));
        Assert.Equal([$"{first}", $"{first + 1}", $"{first + 2}"], Stored);
    }

    [Fact]
    public void Produce_BatchBeforeWhereItContinued_IsNeverAcknowledged()
    {
        Evict();
        Send(5);
        Assert.Equal([ErrorCode.None, ErrorCode.OutOfOrderSequence], Send(5, 4));
        Send(6, 7, 8, 9, 10, 11);
        _cluster[1].Replica(_info.Group).SaveCheckpoint();
        _cluster.Tick(2);
        Open(_cluster.Restart(1));

        Assert.Equal([ErrorCode.OutOfOrderSequence, ErrorCode.None], Send(4, 5));
        Assert.Equal(["5", "6", "7", "8", "9", "10", "11"], Stored);
    }

    [Fact]
    public void Produce_EvictedWhileItsBatchIsUncommitted_ContinuesAtOnce()
    {
        Send(0);
        _cluster.Begin(1, _info, RawFrames.Batch(_other++, 0, 0, "other"));
        _cluster.Begin(1, _info, RawFrames.Batch(_other++, 0, 0, "other"));

        Assert.Equal([ErrorCode.None, ErrorCode.None], Send(1, 2));
        Assert.Equal([ErrorCode.None, ErrorCode.None], Send(2, 3));
        Assert.Equal(["0", "1", "2", "3"], Stored);
    }

    [Fact]
    public void Produce_LowerBatchIsNeverRetried_StopsWaitingForIt()
    {
        Evict();
        Send(3);
        Assert.Equal([Retry, Retry], Send(4, 4));

        _cluster.TickUntil(() => Send(4) is [ErrorCode.None], ticksMax: 1_000);

        Assert.Equal(["4"], Stored);
    }

    [Fact]
    public void Produce_EvictedBetweenTransactions_ContinuesInTheNext()
    {
        Send(0);
        Evict();
        var open = new ParticipantCommand(new(Producer, 0), 1, IsCommitted: null);
        var work = new TransactionWork<ParticipantCommand>(_info.Group, open) { DeadlineMilliseconds = long.MaxValue };
        _cluster[1].Post(_info.Group, work);
        _cluster.Settle();

        Assert.Equal(Retry, Write(1));
        Assert.Equal(ErrorCode.None, Write(1));
        Evict();
        Assert.Equal(ErrorCode.None, Write(2));

        ErrorCode? Write(int sequence) =>
            _cluster.Produce(1, _info, RawFrames.Batch(Producer, 0, sequence, "x"), isTransactional: true).Code;
    }

    [Fact]
    public void Produce_UnknownProducerBeforeAnyEvictionOrBelowTheLevel_IsRefused()
    {
        Assert.Equal([ErrorCode.UnknownProducer, ErrorCode.UnknownProducer], Send(1, 1));
        Evict();
        _cluster.Level = FeatureLevel.Distance;
        Assert.Equal([ErrorCode.UnknownProducer, ErrorCode.UnknownProducer], Send(1, 1));
    }

    private void Open(HandBroker broker)
    {
        broker.Open(new Partition(_info, new PartitionServices { ProducersMax = 2 }));
        _cluster.AwaitLeader(_info.Group);
    }

    private void Evict()
    {
        _cluster.Produce(1, _info, _other++, 0, "other");
        _cluster.Produce(1, _info, _other++, 0, "other");
    }

    /// <summary>Sends batches without waiting between them.</summary>
    private ErrorCode[] Send(params int[] sequences)
    {
        var replies = Array.ConvertAll(
            sequences, one => _cluster.Begin(1, _info, RawFrames.Batch(Producer, 0, one, $"{one}")));
        _cluster.Settle();
        return Array.ConvertAll(replies, static reply => reply.Code!.Value);
    }
}
