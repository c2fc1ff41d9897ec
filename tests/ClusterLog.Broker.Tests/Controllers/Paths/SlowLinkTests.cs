using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Paths;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Paths;

/// <summary>Real monitors on modelled links, whose probes take as long as the link's rate makes them.</summary>
public sealed class SlowLinkTests
{
    private const long Fast = 100_000_000;
    private const long Thin = 1_000_000;

    private readonly ManualTimeProvider _time = new();
    private readonly SortedDictionary<int, SlowLinkMonitor> _monitors = [];
    private readonly HashSet<int> _down = [];
    private Func<int, int, int> _milliseconds = static (_, _) => 1;
    private Func<int, int, long> _capacity = static (_, _) => Fast;
    private Func<int, int, bool> _isFull = static (_, _) => false;
    private int _requests;

    [Theory]
    [InlineData("   ", "3", 100, "3")]
    [InlineData("aab", "3", 100, "3")]
    [InlineData("abc", "3", 100, "3")]
    [InlineData("abc", "3", 15, "")]
    [InlineData("  ", "2", 100, "")]
    [InlineData("aabb", "34", 100, "")]
    [InlineData("aaabb", "45", 100, "")]
    [InlineData("aabbcc", "56", 100, "56")]
    public async Task Brokers_InARemoteSite_AreSlowIfAMajorityIsCloser(string racks, string site, int ms, string slow)
    {
        Start(racks);
        _milliseconds = (from, to) => site.Contains((char)('0' + from)) == site.Contains((char)('0' + to)) ? 1 : ms;

        await RunAsync(seconds: 20);
        await KeepAsync(slow, seconds: 120);
        _milliseconds = static (_, _) => 1;
        await RunAsync(seconds: 24);
        await KeepAsync("", seconds: 60);
    }

    [Fact]
    public async Task ThinBroker_StaysSlowWithoutTraffic_UntilItsLinkIsFast()
    {
        Start("abc");
        _capacity = static (from, to) => from == 3 || to == 3 ? Thin : Fast;
        _isFull = static (from, _) => from == 3;

        await RunAsync(seconds: 20);
        Assert.StartsWith("broker 3 avoids leading, because its links carry only", _monitors[3].Warnings.Single());
        _isFull = static (_, to) => to == 3;
        _milliseconds = static (from, to) => from == 3 || to == 3 ? 19 : 1;
        await KeepAsync("3", seconds: 120);
        _milliseconds = static (_, _) => 1;
        _isFull = static (_, _) => false;
        await KeepAsync("3", seconds: 120);
        _capacity = static (_, _) => Fast;
        await RunAsync(seconds: 40);
        await KeepAsync("", seconds: 60);
        Assert.Empty(_monitors[3].Warnings);
    }

    [Theory]
    [InlineData(1, Thin, "3")]
    [InlineData(100, Thin, "3")]
    [InlineData(100, Thin, "123")]
    [InlineData(100, Fast, "")]
    [InlineData(1, Fast, "3")]
    public async Task EqualLinks_WhoeverFillsThem_MakeNobodySlow(int milliseconds, long capacity, string busy)
    {
        Start("abc");
        _milliseconds = (_, _) => milliseconds;
        _capacity = (_, _) => capacity;
        _isFull = (from, _) => busy.Contains((char)('0' + from));

        await KeepAsync("", seconds: 120);
    }

    [Fact]
    public async Task FarBroker_WhenACloseOneIsDown_LeadsAgain()
    {
        Start("abc");
        _milliseconds = static (from, to) => from == 3 || to == 3 ? 100 : 1;
        await RunAsync(seconds: 20);

        _down.Add(1);

        await RunAsync(seconds: 24);
        await KeepAsync("", seconds: 60);
    }

    [Theory]
    [InlineData(1, FeatureLevel.LeaderRacks, true)]
    [InlineData(100, FeatureLevel.LeaderRacks - 1, true)]
    [InlineData(100, FeatureLevel.LeaderRacks, false)]
    public async Task Monitors_OnShortLinksOrWhenHeldOrOff_SendNothing(int milliseconds, int level, bool givesWay)
    {
        Start("abc", level);
        _monitors[3].GivesWay = givesWay;
        _milliseconds = (from, to) => from == 3 || to == 3 ? milliseconds : 1;

        await KeepAsync("", seconds: 60);
        Assert.Equal(0, _requests);
    }

    [Theory]
    [InlineData(15_000, Fast, false, false)]
    [InlineData(15_000, Fast, true, true)]
    [InlineData(1_000, 15_000_000, false, false)]
    [InlineData(1_000, 15_000_000, true, true)]
    public void Judge_BetweenTheLimits_KeepsItsVerdict(long microseconds, long rate, bool wasSlow, bool isSlow)
    {
        var other = new LinkReport(1_000, Fast, IsLimited: false, IsSlow: false);
        var own = new LinkReport(microseconds, rate, IsLimited: true, wasSlow);

        Assert.Equal(isSlow, SlowLinkRule.Judge(own, [other, other], brokers: 3) is not null);
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(10, 1)]
    [InlineData(100, 7)]
    public void State_OfALinkThatFlapsForAnHour_SoonStopsChanging(int periodSeconds, int changes)
    {
        var state = new SlownessState();
        var found = 0;
        for (var second = 0; second < 3600; second++)
        {
            var wasSlow = state.Current is not null;
            var isThin = second / periodSeconds % 2 == 0;
            state.Note(isThin ? new(IsThin: true, "thin") : null, TimeSpan.FromSeconds(second));
            var isSlow = state.Current is not null;
            found += wasSlow == isSlow ? 0 : 1;
        }

        Assert.Equal(changes, found);
    }

    [Fact]
    public async Task Samples_OfABusyBroker_KeepTheBestUntilTheyAreTaken()
    {
        var best = new MeasuredLink(2, TimeSpan.FromMilliseconds(1), Fast, IsSaturated: true);
        var current = best;
        var samples = new LinkSamples(() => [current]);
        await samples.SampleAsync(CancellationToken.None);
        current = new(2, TimeSpan.FromMilliseconds(200), 0, IsSaturated: true);
        await samples.SampleAsync(CancellationToken.None);

        Assert.Equal([best], samples.Take());
        Assert.Equal([current], samples.Take());
    }

    private void Start(string racks, int level = FeatureLevel.LeaderRacks)
    {
        var brokers = racks
            .Select((rack, i) => new BrokerInfo(i + 1, "h", 1, "p", "", "v", i) { Rack = $"{rack}".Trim() })
            .ToImmutableSortedDictionary(broker => broker.BrokerId, broker => broker);
        var snapshot = new MetadataSnapshot { Brokers = brokers, FeatureLevel = level };
        foreach (var id in brokers.Keys)
        {
            _monitors[id] = new(id, () => snapshot, new Peers(this, id), () => LinksOf(id), _time, NullLogger.Instance);
        }
    }

    private IEnumerable<MeasuredLink> LinksOf(int self) =>
        from to in _monitors.Keys.Except(_down)
        where to != self
        let isFull = _isFull(self, to)
        select new MeasuredLink(
            to, TimeSpan.FromMilliseconds(_milliseconds(self, to)), isFull ? _capacity(self, to) : 1000, isFull);

    private async Task RunAsync(int seconds)
    {
        for (var round = 0; round < seconds / SlowLinkMonitor.Interval.TotalSeconds; round++)
        {
            _time.Advance(SlowLinkMonitor.Interval);
            foreach (var id in _monitors.Keys.Except(_down))
            {
                await _monitors[id].RunOnceAsync(TestContext.Current.CancellationToken);
            }
        }
    }

    /// <summary>All brokers see the same slow ones, all of the time.</summary>
    private async Task KeepAsync(string slow, int seconds)
    {
        for (var passed = 0; passed < seconds; passed += 2)
        {
            await RunAsync(seconds: 2);
            var running = _monitors.Keys.Except(_down).Select(id => _monitors[id]);
            Assert.All(running, monitor => Assert.Equal(slow, string.Concat(monitor.Slow.Order())));
        }
    }

    private sealed class Peers(SlowLinkTests test, int self) : IPeerRequests
    {
        public Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken)
        {
            if (test._down.Contains(to.Value))
            {
                throw new PeerUnavailableException("down", outcomeUnknown: false);
            }

            test._requests++;
            var router = new PeerRouter().Add(LinkReport.Call, test._monitors[to.Value].Answer);
            router.Add(LinkProbe.Call, (_, _) =>
            {
                var seconds = (double)request.Length / test._capacity(self, to.Value);
                test._time.Advance(TimeSpan.FromSeconds(seconds + (test._milliseconds(self, to.Value) / 1000.0)));
                return new NoFields();
            });
            return router.AnswerAsync(new(self), request, cancellationToken).AsTask();
        }
    }
}
