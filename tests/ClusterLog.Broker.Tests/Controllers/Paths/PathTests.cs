using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Paths;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Controllers.Paths;

public sealed class PathTests
{
    [Theory]
    [InlineData("1-2", "1 2")]
    [InlineData("1-2 2-1", "1 2")]
    [InlineData("1-2 3-2 2-4", "2")]
    [InlineData("1-2 3-4", "1 2 3 4")]
    [InlineData("1>2", "2")]
    public void FindUnfit_NamesTheBrokersThatGiveWay(string paths, string expected)
    {
        var broken = paths.Split(' ').Select(static one => new BrokenPath(one[0] - '0', one[2] - '0', one[1] == '>'));

        Assert.Equal(expected, string.Join(' ', BrokenPath.FindUnfit([.. broken]).Order()));
    }

    [Theory]
    [InlineData("up", "down", "3")]
    [InlineData("down", "down", "")]
    [InlineData("up", "localhost", "")]
    [InlineData("up", "127.0.0.1", "")]
    public async Task Probe_ReportsOnlyRepeatedFailuresThatClientsWouldShare(string second, string third, string closed)
    {
        BrokerInfo[] brokers = [new(2, second, 1, "b2:2", "", "v", 2), new(3, third, 1, "b3:2", "", "v", 3)];
        var snapshot = new MetadataSnapshot
        {
            Brokers = brokers.ToImmutableSortedDictionary(static one => one.BrokerId, static one => one),
        };
        var probe = new ClientPortProbe(
            () => snapshot, new ConnectedPeers(), static (one, _) => Task.FromResult(one.ClientHost == "up"));

        await probe.RunOnceAsync(TestContext.Current.CancellationToken);
        Assert.Empty(probe.Closed);
        await probe.RunOnceAsync(TestContext.Current.CancellationToken);

        Assert.Equal(closed, string.Join(' ', probe.Closed));
    }

    [Theory]
    [InlineData("down:1", "3")]
    [InlineData("localhost:1", "")]
    [InlineData("", "")]
    public async Task Probe_OfKafka_TriesTheKafkaAddressIfThereIsOne(string third, string closed)
    {
        BrokerInfo[] brokers =
        [
            new(2, "down", 1, "b2:2", "", "v", 2) { KafkaAddress = "up:1" },
            new(3, "up", 1, "b3:2", "", "v", 3) { KafkaAddress = third },
        ];
        var snapshot = new MetadataSnapshot
        {
            Brokers = brokers.ToImmutableSortedDictionary(static one => one.BrokerId, static one => one),
        };
        var probe = new ClientPortProbe(
            () => snapshot, new ConnectedPeers(), static (one, _) => Task.FromResult(one.ClientHost == "up"))
        {
            IsKafka = true,
        };

        await probe.RunOnceAsync(TestContext.Current.CancellationToken);
        await probe.RunOnceAsync(TestContext.Current.CancellationToken);

        Assert.Equal(closed, string.Join(' ', probe.Closed));
    }

    [Fact]
    public void Readiness_WhileLeadersLeaveACutPath_LastsBeyondItsGrace()
    {
        var time = new ManualTimeProvider();
        var readiness = new Readiness(time);
        readiness.Note(isServing: true, isSettled: true, isBehind: false);
        readiness.Note(isServing: true, isSettled: false, isBehind: false);
        time.Advance(Readiness.Grace);

        readiness.Note(isServing: true, isSettled: false, isBehind: false, isDiverting: true);
        Assert.True(readiness.IsReady);
        readiness.Note(isServing: true, isSettled: false, isBehind: false);
        Assert.False(readiness.IsReady);
    }

    private sealed class ConnectedPeers : IPeerRequests
    {
        public bool IsConnected(ReplicaId peer) => true;

        public Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
