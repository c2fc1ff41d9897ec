using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Tests.ByHand;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

public sealed class ReadinessTests
{
    private readonly HandTime _time = new();
    private readonly Readiness _readiness;

    public ReadinessTests() => _readiness = new Readiness(_time);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void IsReady_ReadyBrokerGetsIntoTrouble_HoldsForTheGracePeriodOnly(bool isSettled, bool isBehind)
    {
        _readiness.Note(isServing: true, isSettled: true, isBehind: false);
        _time.Advance(10 * Readiness.Grace);
        _readiness.Note(isServing: true, isSettled, isBehind);
        Assert.Equal((true, false), (_readiness.IsReady, _readiness.IsLagging));

        _time.Advance(Readiness.Grace);
        _readiness.Note(isServing: true, isSettled, isBehind);
        Assert.Equal((false, isBehind), (_readiness.IsReady, _readiness.IsLagging));

        _readiness.Note(isServing: true, isSettled: true, isBehind: false);
        Assert.Equal((true, false), (_readiness.IsReady, _readiness.IsLagging));
    }

    [Fact]
    public void IsReady_AfterAStartOrAFailedReplica_HasNoGracePeriod()
    {
        _readiness.Note(isServing: true, isSettled: true, isBehind: true);
        Assert.False(_readiness.IsReady);

        _readiness.Note(isServing: true, isSettled: true, isBehind: false);
        _readiness.Note(isServing: false, isSettled: true, isBehind: false);
        _readiness.Note(isServing: true, isSettled: true, isBehind: true);
        Assert.False(_readiness.IsReady);
    }
}
