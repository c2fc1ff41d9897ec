using System.Diagnostics.Metrics;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.ByHand;
using static ClusterLog.Broker.Tests.State.Retention.TimedTopic;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>Deleted work is counted once, whether or not a worker has ever asked for it.</summary>
public sealed class UnopenedWorkTests : IDisposable
{
    private readonly TimedTopic _topic = new();
    private readonly MeterListener _listener = new();
    private long _trimmed;

    public UnopenedWorkTests()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Scope == _topic.Hand.Cluster.Meters
                && instrument.Name.EndsWith("queue.trimmed", StringComparison.Ordinal))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, records, _, _) => _trimmed += records);
        _listener.Start();
    }

    public void Dispose()
    {
        _listener.Dispose();
        _topic.Dispose();
    }

    [Theory]
    [InlineData("retention.time", false, false)]
    [InlineData("retention.time", true, false)]
    [InlineData("retention.time", false, true)]
    [InlineData("retention.bytes", false, false)]
    [InlineData("topic depth.records", false, false)]
    public void Limit_DeletesWork_CountsEachRecordOnce(string limit, bool hadWorker, bool hasDelayed)
    {
        _topic.Limit(limit);
        _topic.Send(delay: hasDelayed ? Hour : 0);
        if (hadWorker)
        {
            _topic.Receive();
        }

        _topic.ExceedLimits();

        var partition = _topic.Partition;
        var deleted = partition.HighWatermark - partition.Records.Count(partition.StartOffset, partition.HighWatermark);
        Assert.InRange(deleted, 10, 21);
        Assert.Equal(deleted, _trimmed);

        _topic.Receive();
        Assert.Equal(deleted, _trimmed);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Trim_CommittedByTheNextLeader_CountsEachRecordOnce(bool hadWorker)
    {
        const long Deleted = 2;
        _topic.Send();
        _topic.Send();
        _topic.Send();
        if (hadWorker)
        {
            _topic.Receive();
        }

        var cluster = _topic.Hand.Cluster;
        var info = _topic.Hand.Info;
        var former = cluster.AwaitLeader(info.Group);
        former.Post(info.Group, new TrimWork(info, Deleted) { DeadlineMilliseconds = long.MaxValue });
        former.Turn();
        cluster.Deliver();
        cluster.Cut(former.Id);
        cluster.TickUntil(() => !former.Replica(info.Group).Leads);
        Assert.Equal(0, former.Partition(info).StartOffset);

        cluster.AwaitLeader(info.Group);
        cluster.Heal(former.Id);
        cluster.TickUntil(() => HandSurvivors.All.All(id => cluster[id].Partition(info).StartOffset == Deleted));
        Assert.Equal(Deleted, _trimmed);

        _topic.Hand.RestartAll();
        Assert.Equal(Deleted, _trimmed);
    }
}
