using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class SequenceGapsTests
{
    private const KafkaError OutOfOrder = KafkaError.OutOfOrderSequenceNumber;
    private const KafkaError Retry = KafkaError.NotEnoughReplicas;

    private readonly SequenceGaps _gaps = new();

    [Fact]
    public void Explain_BatchesThatOvertookOneSentToTheOldLeader_AreRetried()
    {
        Assert.Equal(Retry, Explain(20, OutOfOrder));
        Assert.Equal(Retry, Explain(30, OutOfOrder));
        Assert.Equal(KafkaError.None, Explain(10, KafkaError.None));
        Assert.Equal(Retry, Explain(30, OutOfOrder));
    }

    [Fact]
    public void Explain_AGapThatTheRetryLeavesOpen_IsReported()
    {
        Assert.Equal(Retry, Explain(20, OutOfOrder));
        Assert.Equal(Retry, Explain(30, OutOfOrder));
        Assert.Equal(OutOfOrder, Explain(20, OutOfOrder));
    }

    [Fact]
    public void Explain_BatchesBehindOneThatFailed_GetItsErrorUntilTheyLeadTheRetry()
    {
        Assert.Equal(KafkaError.NotLeaderOrFollower, Explain(10, KafkaError.NotLeaderOrFollower));
        Assert.Equal(KafkaError.NotLeaderOrFollower, Explain(20, OutOfOrder));
        Assert.Equal(KafkaError.NotLeaderOrFollower, Explain(30, KafkaError.UnknownProducerId));
        Assert.Equal(Retry, Explain(20, OutOfOrder));
        Assert.Equal(OutOfOrder, Explain(20, OutOfOrder));
    }

    [Fact]
    public void Explain_BatchesBehindAnInvalidOne_AreRetried()
    {
        Assert.Equal(KafkaError.InvalidRecord, Explain(0, KafkaError.InvalidRecord));
        Assert.Equal(Retry, Explain(10, KafkaError.UnknownProducerId));
        Assert.Equal(KafkaError.None, Explain(0, KafkaError.None));
    }

    [Fact]
    public void Explain_AnUnknownProducer_IsReportedAtOnce() =>
        Assert.Equal(KafkaError.UnknownProducerId, Explain(20, KafkaError.UnknownProducerId));

    private KafkaError Explain(int sequence, KafkaError error) =>
        _gaps.Explain(new TopicPartition("orders", 0), sequence, error);
}
