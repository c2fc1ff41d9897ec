using System.Diagnostics.Metrics;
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
}
