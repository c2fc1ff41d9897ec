using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Client.Managing;
using ClusterLog.Web.Ui.Cluster;

namespace ClusterLog.Gateways.Tests.Web.Ui;

public sealed class ClusterFiguresTests
{
    private static readonly BrokerTotals Idle = new(1, 4, 4, 2, 0, 0, 0, 500, 1000, 0, 0, 0, 0, [100, 200], [0, 0, 0]);

    [Fact]
    public void Health_WithEveryPartitionLed_HasNoProblems() =>
        Assert.Empty(Report(Status(Broker(1, Idle), Broker(2, Idle))).Findings);

    [Fact]
    public void Health_WithABrokerDown_NamesCriticalProblemsFirst()
    {
        var status = Status(Broker(1, Idle with { UnderReplicated = 1, DiskFreeBytes = 99 }), Broker(2, null) with { IsReachable = false });

        Assert.Equal(
            "Broker 2 is down; 2 partitions are without a leader; broker 1 is low on disk space; and 1 more.",
            Report(status).Sentence);
    }

    [Fact]
    public void Health_WithAnOlderBroker_DoesNotCountItsPartitionsAsLeaderless() =>
        Assert.Equal("Broker 2 runs an older version.", Report(Status(Broker(1, Idle), Broker(2, null))).Sentence);

    [Fact]
    public void Rates_AfterARestart_LeaveThatBrokerOut()
    {
        var traffic = Between(
            Status(Broker(1, Idle), Broker(2, Idle), Broker(3, Idle with { RecordsIn = 900 })),
            Status(Broker(1, Idle with { RecordsIn = 20 }, 12), Broker(2, Idle with { RecordsIn = 20 }, 14), Broker(3, Idle with { RecordsIn = 5 }, 1)));

        Assert.Equal(15, traffic.PerSecond(static broker => broker.RecordsIn));
        Assert.Equal(0, traffic.LatencyMicroseconds(0.99));
    }

    [Theory]
    [InlineData(0.2, 50)]
    [InlineData(0.6, 150)]
    [InlineData(0.99, 200)]
    public void Latency_OfSeveralBrokers_MergesTheirNewRequests(double quantile, double expected)
    {
        var traffic = Between(
            Status(Broker(1, Idle with { LatencyCounts = [50, 0, 0] }), Broker(2, Idle)),
            Status(Broker(1, Idle with { LatencyCounts = [54, 0, 0] }, 11), Broker(2, Idle with { LatencyCounts = [0, 4, 2] }, 11)));

        Assert.Equal(expected, traffic.LatencyMicroseconds(quantile), 6);
    }

    private static HealthReport Report(ClusterStatus status) => new(Doctor.Diagnose(status));

    private static ClusterStatus Status(params BrokerStatus[] brokers) => new("test", new(1), brokers, []);

    private static BrokerStatus Broker(int id, BrokerTotals? summary, int uptimeSeconds = 10) =>
        new(new(id), "", "", "", true, "", TimeSpan.FromSeconds(uptimeSeconds), null) { Summary = summary };

    private static Traffic Between(ClusterStatus earlier, ClusterStatus later) =>
        new(Traffic.ReadingsOf(earlier), Traffic.ReadingsOf(later));
}
