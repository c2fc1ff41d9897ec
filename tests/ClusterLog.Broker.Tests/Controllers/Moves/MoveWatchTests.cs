using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.Controllers.Moves;

/// <summary>Moves that cannot finish say why, free their slots, and are cancelled.</summary>
public sealed class MoveWatchTests
{
    private const int Timeout = 600;

    [Fact]
    public void Round_TheTargetFillsDuringTheCopy_CancelsAtOnceAndThenChoosesAnother()
    {
        var scene = new MoveScene(5);
        var group = scene.Create(30, 1, 2, 3);
        scene.Gone.Add(3);
        Assert.Equal([1, 2, 4], Assert.Single(scene.Round().Moves).Brokers);

        scene.Hold(4, group, 10);
        scene.Ballast[4] = 60;
        Assert.Empty(scene.Round().Moves);
        scene.Ballast[4] = 63;
        Assert.Equal([1, 2, 3], Assert.Single(scene.Round().Moves).Brokers);
        Assert.StartsWith(
            "the move of t00/0 to broker 4 was cancelled: broker 4 has no room for",
            Assert.Single(scene.Watch.DescribeCancelled()),
            StringComparison.Ordinal);

        Assert.Empty(scene.Round().Moves);
        scene.Finish(group);
        Assert.Equal([1, 2, 5], Assert.Single(scene.Round().Moves).Brokers);
    }

    [Fact]
    public void Round_TooManyMovesArriveOnADisk_CancelsOnlyTheLargest()
    {
        var scene = new MoveScene(3);
        scene.Move(scene.Create(40, 1), 3);
        var large = scene.Create(60, 2);
        scene.Move(large, 3);

        Assert.Equal(large, Assert.Single(scene.Round().Moves).Partition.Group);
    }

    [Fact]
    public void OpenLedger_AfterAnotherHasCountedAMove_DoesNotCountIt()
    {
        var scene = new MoveScene(2);
        var group = scene.Create(1, 1);
        var conditions = scene.Observe();
        var planning = conditions.OpenLedger(scene.Snapshot);

        for (var i = 0; i < 10_000 && planning.PressureOf(2) != DiskPressure.AboveLimit; i++)
        {
            planning.Move(group, [1], [2]);
        }

        Assert.Equal(DiskPressure.AboveLimit, planning.PressureOf(2));
        Assert.Equal(DiskPressure.Low, conditions.OpenLedger(scene.Snapshot).PressureOf(2));
    }

    [Fact]
    public void Round_TheTargetIsDown_FreesTheSlotAndCancelsAfterTheTimeout()
    {
        var scene = new MoveScene(5) { Down = { 4 } };
        var stuck = scene.Create(1, 1, 2, 3);
        var other = scene.Create(1, 5);
        scene.Move(stuck, 4, 2, 3);
        scene.Drain(5);

        Assert.Equal(other, Assert.Single(scene.Round(movesMax: 1).Moves).Partition.Group);
        var findings = new MoveFindings(scene.Snapshot, scene.Observe(), [], []);
        var problem = Assert.Single(findings.Problems);
        Assert.Equal(("t00", "the move of t00/0 is stuck: broker 4 is down"), (problem.Topic, problem.Text));
        Assert.Equal(1, findings.StuckCount);

        scene.Finish(other);
        Assert.Empty(scene.Round(Timeout - 1).Moves);
        Assert.Equal([1, 2, 3], Assert.Single(scene.Round().Moves).Brokers);
    }

    [Fact]
    public void Round_NothingIsCopied_SaysSoAndThenAvoidsTheTarget()
    {
        var scene = new MoveScene(3);
        var group = scene.Create(10, 1);
        scene.Drain(1);
        Assert.Equal([2], Assert.Single(scene.Round().Moves).Brokers);
        Assert.Empty(scene.Observe().Stuck);

        Assert.Empty(scene.Round(30).Moves);
        Assert.StartsWith(
            "nothing has been copied to broker 2", scene.Observe().Stuck[group].Reason, StringComparison.Ordinal);
        Assert.Equal([1], Assert.Single(scene.Round(Timeout).Moves).Brokers);

        scene.Finish(group);
        Assert.Equal([3], Assert.Single(scene.Round().Moves).Brokers);
    }

    [Fact]
    public void Round_OneMoveIsSlowAndAnotherWaitsForTheThrottle_CancelsNeither()
    {
        var scene = new MoveScene(3);
        var slow = scene.Create(10, 1);
        scene.Move(slow, 2);
        scene.Move(scene.Create(10, 1), 3);

        for (var copied = 0; copied < 10; copied++)
        {
            scene.Hold(2, slow, copied);
            Assert.Empty(scene.Round(Timeout - 1).Moves);
            Assert.Empty(scene.Observe().Stuck);
        }
    }

    [Fact]
    public void Round_TheOnlySourceIsDown_KeepsTheTargetWhichMayHaveTheLastCopy()
    {
        var scene = new MoveScene(2) { Down = { 1 } };
        var group = scene.Create(10, 1);
        scene.Move(group, 2);
        scene.Hold(2, group, 10);
        scene.Round();

        Assert.Empty(scene.Round(Timeout).Moves);
        Assert.Equal("most of its replicas are down", scene.Observe().Stuck[group].Reason);
        scene.Ballast[2] = 89;
        Assert.Empty(scene.Round().Moves);

        // The wait for the source is not held against the target.
        scene.Ballast.Clear();
        scene.Down.Clear();
        Assert.Empty(scene.Round().Moves);
    }

    [Fact]
    public void Round_OneOfSeveralTargetsIsFull_KeepsTheOthersAndReturnsToALiveSource()
    {
        var scene = new MoveScene(6) { Down = { 1, 2 }, Ballast = { [6] = 90 } };
        scene.Move(scene.Create(10, 1, 2, 3), 4, 5, 6);

        Assert.Equal([4, 5, 3], Assert.Single(scene.Round().Moves).Brokers);
    }

    [Fact]
    public void Round_AMoveWasRefused_GivesItsSlotToTheNextAndRetriesLater()
    {
        var scene = new MoveScene(2);
        var refused = scene.Create(1, 1);
        var other = scene.Create(1, 1);
        scene.Drain(1);
        scene.Watch.OnRefused(refused, "not now");

        var plan = scene.Round(movesMax: 1);
        Assert.Equal(other, Assert.Single(plan.Moves).Partition.Group);
        Assert.Equal("not now", Assert.Single(plan.Blocked).Why);

        scene.Finish(other);
        Assert.Equal(refused, Assert.Single(scene.Round(30).Moves).Partition.Group);
    }
}
