using System.Net;
using ClusterLog.Broker.Services.Registry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Gateways.Tests.Connections;

public sealed class ConnectionRegistryTests
{
    private readonly SecondsClock _time = new();
    private readonly TrackedConnection _tracked = new();
    private readonly ConnectionRegistry _registry;
    private readonly RegisteredConnection _connection;

    public ConnectionRegistryTests()
    {
        _registry = new(2, _time);
        _connection = Add(_registry);
    }

    [Fact]
    public void Add_AfterARestart_GivesAnotherId()
    {
        var restarted = new ConnectionRegistry(2, _time);
        var first = Add(restarted);

        Assert.Equal((_connection.Number, "10.0.0.1:5000"), (first.Number, first.Address));
        Assert.StartsWith("2-", first.Id, StringComparison.Ordinal);
        Assert.Null(restarted.Find(_connection.Id));
    }

    [Fact]
    public void MeasureRates_FollowsTheTrafficOfTheLastTenSeconds()
    {
        Pass(20, () =>
        {
            _tracked.CountIn(1000);
            _tracked.CountOut(30);
        });
        Assert.Equal((1000, 30), _connection.MeasureRates());

        Pass(10);
        Assert.Equal((0, 0), _connection.MeasureRates());
        Assert.Equal((20_000, 600), _tracked.Bytes);
    }

    [Fact]
    public void Uses_AreKeptForAMinuteAfterTheirLastRequest()
    {
        var (once, steady) = (ResourceUse.Producer("orders"), ResourceUse.Consumer("orders"));
        Pass(4);
        _tracked.Uses.Record(once);

        Pass(60, () => _tracked.Uses.Record(steady));
        Assert.Equal([once, steady], _tracked.Uses.All.OrderBy(static use => use.Role));
        Pass(5);
        Assert.Equal([steady], _tracked.Uses.All);
    }

    [Fact]
    public void Uses_BeyondTheLimit_AreReportedAndAllocateNothing()
    {
        var uses = Enumerable.Range(0, 1000).Select(static number => ResourceUse.Producer($"t{number}")).ToArray();
        Array.ForEach(uses, use => _tracked.Uses.Record(use));

        // The process's first comparison of two uses creates the comparers.
        _tracked.Uses.Record(uses[0]);

        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var use in uses)
        {
            _tracked.Uses.Record(use);
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal((RecentUses.CountMax, true), (_tracked.Uses.All.Count(), _tracked.Uses.IsTruncated));
        Pass(65);
        _tracked.Uses.Record(uses[^1]);
        Assert.Equal((uses[^1], false), (Assert.Single(_tracked.Uses.All), _tracked.Uses.IsTruncated));
    }

    private RegisteredConnection Add(ConnectionRegistry registry) => registry.Add(
        _tracked, ConnectionProtocol.Native, IPEndPoint.Parse("[::ffff:10.0.0.1]:5000"), isEncrypted: false);

    private void Pass(int seconds, Action? eachSecond = null)
    {
        for (var second = 0; second < seconds; second++)
        {
            eachSecond?.Invoke();
            _time.Seconds++;
            _registry.Sample();
        }
    }

    private sealed class SecondsClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
