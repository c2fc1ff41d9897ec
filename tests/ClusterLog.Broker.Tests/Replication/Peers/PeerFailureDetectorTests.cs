using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class PeerFailureDetectorTests : IDisposable
{
    private static readonly PeerOptions Defaults = new() { BrokerId = 1, ClusterName = "c", Cluster = [], Incarnation = 1 };

    private readonly ManualTimeProvider _time = new();
    private readonly List<double> _suspectedAfterMs = [];
    private readonly ITimer _checks;
    private PeerFailureDetector? _detector;
    private bool _isPaused;
    private bool _hasUnreadBytes;

    public PeerFailureDetectorTests()
    {
        _checks = _time.CreateTimer(_ => (_isPaused ? null : _detector)?.Check(), null, Defaults.PingInterval, Defaults.PingInterval);
    }

    public void Dispose()
    {
        _checks.Dispose();
        _detector?.Dispose();
    }

    [Fact]
    public void Silence_AfterJitterAndThenSteadyTraffic_IsSuspectedOnceEachTime()
    {
        Start(Defaults);
        var random = new Random(1);
        for (var round = 1; round <= 30; round++)
        {
            Hear(times: 20, gapMs: 250 + (100 * random.NextDouble()));
            Hear(times: 300, gapMs: 100);
            Hear(times: 1, gapMs: 2_900);
            Assert.Equal(round, _suspectedAfterMs.Count);
            Assert.InRange(_suspectedAfterMs[^1], 550, 620);
        }
    }

    [Theory]
    [InlineData(FeatureLevel.Safeguards, 250)]
    [InlineData(FeatureLevel.Safeguards - 1, 750)]
    public void Pings_AfterLoad_AreNotSuspicious(int level, int pingMs)
    {
        Start(Defaults, level);
        Hear(times: 6_000, gapMs: 5);
        Hear(times: 1, gapMs: 2 * pingMs);
        Hear(times: 200, gapMs: pingMs);
        Assert.Empty(_suspectedAfterMs);

        Hear(times: 1, gapMs: 3 * pingMs);
        Assert.Single(_suspectedAfterMs);
    }

    [Fact]
    public void Silence_OfAnErraticPeer_IsToleratedLonger()
    {
        Start(Defaults);
        for (var i = 0; i < 20; i++)
        {
            Hear(times: 3, gapMs: 250);
            Hear(times: 1, gapMs: 500);
        }

        Hear(times: 1, gapMs: 2_900);
        Assert.InRange(Assert.Single(_suspectedAfterMs), 900, 1_100);
    }

    [Fact]
    public void Silence_WhileThisBrokerIsPaused_DoesNotCount()
    {
        Start(Defaults);
        _isPaused = true;
        _time.Advance(TimeSpan.FromSeconds(2));
        _isPaused = false;
        AssertSilenceCountsFromNow();
    }

    [Fact]
    public void Silence_WhileReadsAreThrottled_DoesNotCount()
    {
        Start(Defaults);
        _detector!.OnReceived();
        _time.Advance(TimeSpan.FromSeconds(2));
        _detector.OnWaiting();
        AssertSilenceCountsFromNow();
    }

    [Fact]
    public void Silence_WhileBytesWaitUnread_DoesNotCount()
    {
        Start(Defaults);
        _hasUnreadBytes = true;
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Empty(_suspectedAfterMs);

        _hasUnreadBytes = false;
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Single(_suspectedAfterMs);
    }

    [Fact]
    public void Silence_WithALongElectionTimeout_IsToleratedUpToTheMinimum()
    {
        Start(Defaults with { SuspectAfterMin = TimeSpan.FromSeconds(2) });
        Hear(times: 1, gapMs: 2_900);
        Assert.InRange(Assert.Single(_suspectedAfterMs), 2_000, 2_050);
    }

    private void AssertSilenceCountsFromNow()
    {
        _time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.Empty(_suspectedAfterMs);
        _time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.Single(_suspectedAfterMs);
    }

    private void Start(PeerOptions options, int level = FeatureLevel.Safeguards)
    {
        _detector = new PeerFailureDetector(
            _time,
            DetectorTiming.For(options, new FeatureLevels(1, level)),
            silence => _suspectedAfterMs.Add(silence.TotalMilliseconds))
        {
            HasUnreadBytes = () => _hasUnreadBytes,
        };
        Hear(times: 20, gapMs: 250);
    }

    private void Hear(int times, double gapMs)
    {
        for (var i = 0; i < times; i++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(gapMs));
            _detector!.OnReceived();
            _detector.OnWaiting();
        }
    }
}
