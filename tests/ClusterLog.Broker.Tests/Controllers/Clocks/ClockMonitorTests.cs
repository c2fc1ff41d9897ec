using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Clocks;

/// <summary>One broker of three, whose peers have the right time.</summary>
public sealed class ClockMonitorTests : IPeerRequests, IAsyncDisposable
{
    private readonly HandTime _right = new();
    private readonly SkewedTime _local;
    private readonly ClusterClock _clock;
    private readonly ClockMonitor _monitor;
    private bool _arePeersUp = true;
    private int _changes;

    public ClockMonitorTests()
    {
        _right.Advance(TimeSpan.FromDays(1_000));
        _local = new(_right);
        _clock = new(_local, static () => false);
        _monitor = new(_clock, this, static () => new(3, [2, 3], 0, false), () => _changes++, NullLogger.Instance);
    }

    private long Now => _right.GetUtcNow().ToUnixTimeMilliseconds();

    [Theory]
    [InlineData(30, "the clock is 30 d 00 h ahead of the cluster time, which is used instead")]
    [InlineData(-30, "the clock is 30 d 00 h behind the cluster time, which is used instead")]
    public async Task LocalClockJumps_HasNoEffectEvenBeforeTheNextRound_AndIsReported(int days, string problem)
    {
        await RoundAsync();
        var changes = _changes;

        _local.Days = days;
        Assert.Equal((Now, Now, Now), (_clock.ConfirmedMs, _clock.EarliestMs, _clock.LatestMs));
        await RoundAsync();
        Assert.Equal((Now, problem, changes), (_clock.ConfirmedMs, _monitor.Problem, _changes));

        _local.Days = 0;
        await RoundAsync();
        Assert.Null(_monitor.Problem);
    }

    [Fact]
    public async Task PeersAreDown_ConfirmedTimeStops_AndResumesWithANotice()
    {
        Assert.Equal((ClockTrust.None, 0), (_clock.Trust, _clock.ConfirmedMs));
        await RoundAsync();
        var stopsAt = Now + ClockVote.ConfirmationMs;

        _arePeersUp = false;
        _right.Advance(TimeSpan.FromHours(1));
        await RoundAsync();
        Assert.Equal((stopsAt, Now), (_clock.ConfirmedMs, _clock.EarliestMs));
        Assert.Equal(
            "too few brokers are reachable to confirm the time, so age limits and expiry may act late",
            _monitor.Problem);

        (_arePeersUp, _changes) = (true, 0);
        await RoundAsync();
        Assert.Equal((Now, 1, null), (_clock.ConfirmedMs, _changes, _monitor.Problem));
    }

    [Fact]
    public void Report_EnoughClocksThatDisagree_BlamesTheClocks()
    {
        var reporter = new ClockReporter(NullLogger.Instance);

        reporter.Report(ClockEstimate.None, 0, hasQuorum: true);
        reporter.Report(ClockEstimate.None, ClockReporter.NoMajorityGraceMs, hasQuorum: true);

        Assert.Equal("no majority of clocks agrees, so age limits and expiry may act late", reporter.Problem);
    }

    [Fact]
    public void DecodeResponse_AnyBytes_GivesATimeInRangeOrNothing()
    {
        Assert.Equal(new(Now, 7), ClockQuestion.Call.DecodeResponse(Encode(Now, 7)));
        Assert.Null(ClockQuestion.Call.DecodeResponse(Encode(long.MaxValue, 0)));
        Assert.Null(ClockQuestion.Call.DecodeResponse(Encode(Now, -1)));
        for (var seed = 0; seed < 2_000; seed++)
        {
            var (random, bytes) = (new Random(seed), Encode(Now, Now).ToArray());
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var decoded = ClockQuestion.Call.DecodeResponse(bytes.AsMemory(0, bytes.Length - random.Next(2)));
            var isValid = decoded is null or (>= 0 and <= ClockQuestion.TimeMax, >= 0 and <= ClockQuestion.TimeMax);
            Assert.True(isValid, $"Seed {seed}: {decoded}");
        }
    }

    public ValueTask DisposeAsync() => _monitor.DisposeAsync();

    Task<ReadOnlyMemory<byte>> IPeerRequests.RequestAsync(
        ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        _arePeersUp
            ? Task.FromResult(Encode(Now, 0))
            : throw new PeerUnavailableException("It is down.", outcomeUnknown: false);

    private Task RoundAsync() => _monitor.RunOnceAsync(TestContext.Current.CancellationToken);

    private static ReadOnlyMemory<byte> Encode(long wallMs, long agreedMs) =>
        ClockQuestion.Call.EncodeResponse(new(wallMs, agreedMs));
}
