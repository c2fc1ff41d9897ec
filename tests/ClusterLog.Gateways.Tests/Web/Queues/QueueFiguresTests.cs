using ClusterLog.Client;
using ClusterLog.Web.Queues;

namespace ClusterLog.Gateways.Tests.Web.Queues;

public sealed class QueueFiguresTests
{
    private static readonly SubscriptionProgress Idle = new(0, new(0), new(20), new(70), InFlight: 4, Waiting: 1, Dead: 0) { Aside = 5, Delayed = 3 };

    [Fact]
    public void Figures_TwoPartitions_AddUp()
    {
        var figures = new QueueFigures([Idle, Idle with { LastMinute = new(Delivered: 240, Redelivered: 60, Acked: 120, Failed: 0) }]);

        Assert.Equal((120, 1.0, 0.25), (figures.Depth, figures.RetriesPerSecond, figures.RetryShare));
        Assert.Equal(TimeSpan.FromMinutes(1), figures.TimeToDrain);
    }

    [Fact]
    public void TimeToDrain_NothingDone_IsUnknown() => Assert.Null(new QueueFigures([Idle]).TimeToDrain);
}
