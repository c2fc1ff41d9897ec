using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Watching;

public sealed class ChangeStampsTests
{
    private static readonly string[] None = [];

    private readonly WatchedMetadata _metadata = new();
    private readonly ChangeStamps _stamps = new();

    public ChangeStampsTests()
    {
        _metadata.Create("orders", partitions: 4);
        _metadata.Create("logs", partitions: 2);
        Look();
    }

    [Fact]
    public void Since_TheLastLook_IsEmptyHoweverOftenOneLooks()
    {
        var since = _stamps.Now;
        Look();
        Assert.True(_stamps.Since(since, null, None).IsEmpty);
        Assert.True(_stamps.Since(since, ["orders", "never there"], None).IsEmpty);
    }

    [Fact]
    public void Since_NoAnswerYet_IsWhole()
    {
        var all = _stamps.Since(0, null, None);
        Assert.Equal((true, true, "logs 0 1, orders 0 1 2 3"), (all.IsWhole, all.HasBrokers, WatchedMetadata.Text(all)));
        Assert.Equal("never there -, orders 0 1 2 3", WatchedMetadata.Text(_stamps.Since(0, ["orders", "never there"], None)));
    }

    [Fact]
    public void Since_OneLeaderHasChanged_TellsOfItsPartitionAlone()
    {
        var since = _stamps.Now;
        Look(_metadata.GroupOf("orders", 2), new GroupId(99));
        var changes = _stamps.Since(since, null, None);
        Assert.Equal((false, false, "orders 2"), (changes.IsWhole, changes.HasBrokers, WatchedMetadata.Text(changes)));
        Assert.True(_stamps.Since(since, ["logs"], None).IsEmpty);
        Assert.Equal(["orders"], _stamps.NamesSince(since));

        // Who has heard of that hears of the next one alone.
        var later = _stamps.Now;
        Look(_metadata.GroupOf("orders", 0));
        Assert.Equal("orders 0", WatchedMetadata.Text(_stamps.Since(later, ["orders"], None)));
        Assert.Equal("orders 0 2", WatchedMetadata.Text(_stamps.Since(since, ["orders"], None)));
    }

    [Fact]
    public void Since_ATopicIsFollowedAnew_TellsAllOfItAndOfOthersWhatHasChanged()
    {
        var since = _stamps.Now;
        Look(_metadata.GroupOf("orders", 3));
        Assert.Equal(
            "logs 0 1, missing -, orders 3", WatchedMetadata.Text(_stamps.Since(since, ["orders"], ["logs", "missing"])));
    }

    [Fact]
    public void Since_TopicsCameAndWent_TellsWhichAreThereAndWhichAreNot()
    {
        var since = _stamps.Now;
        _metadata.Create("new", partitions: 2);
        _metadata.Delete("logs");
        Look();
        Assert.Equal("logs -, new 0 1", WatchedMetadata.Text(_stamps.Since(since, null, None)));
        Assert.Equal("logs -", WatchedMetadata.Text(_stamps.Since(since, ["logs", "orders"], None)));

        // Another one of the name is told with all that it has.
        var deleted = _stamps.Now;
        _metadata.Create("logs", partitions: 3);
        Look();
        Assert.Equal("logs 0 1 2", WatchedMetadata.Text(_stamps.Since(deleted, ["logs"], None)));
    }

    [Fact]
    public void Since_ATopicWasDeletedAndCreatedBetweenTwoLooks_TellsAllOfTheNewOne()
    {
        var since = _stamps.Now;
        _metadata.Delete("orders");
        _metadata.Create("orders", partitions: 2);
        Look();
        Assert.Equal("orders 0 1", WatchedMetadata.Text(_stamps.Since(since, null, None)));
    }

    [Fact]
    public void Since_PartitionsWereAddedOrMoved_TellsOfThese()
    {
        var since = _stamps.Now;
        _metadata.Grow("logs", partitions: 4);
        _metadata.Apply(new AssignReplicasCommand(_metadata.GroupOf("orders", 1), [3, 2]));
        Look();
        Assert.Equal("logs 2 3, orders 1", WatchedMetadata.Text(_stamps.Since(since, null, None)));
    }

    [Fact]
    public void Since_OnlyWhatClientsDoNotSeeHasChanged_IsEmpty()
    {
        var since = _stamps.Now;
        _metadata.Apply(new AlterTopicCommand("orders", SettingChanges.OfTopic("retention.time=5ms")));
        _metadata.Apply(new AllocateProducerIdsCommand(10));
        _metadata.Apply(new SetBrokerStateCommand(3, BrokerState.Draining));
        Look();
        Assert.True(_stamps.Since(since, null, None).IsEmpty);
    }

    [Fact]
    public void Since_ABrokerHasAnotherAddress_TellsOfBrokersOnly()
    {
        var since = _stamps.Now;
        _metadata.Register(2, port: 1234);
        Look();
        var changes = _stamps.Since(since, ["orders"], None);
        Assert.Equal((true, ""), (changes.HasBrokers, WatchedMetadata.Text(changes)));
        Assert.False(_stamps.HaveBrokersChangedSince(_stamps.Now));
    }

    [Fact]
    public void Since_MoreTopicsWereDeletedThanAreRemembered_IsWholeForWhoHasNotHeard()
    {
        var since = _stamps.Now;
        for (var i = 0; i <= ChangeStamps.DeletedTopicsMax; i++)
        {
            // The same one twice and again: each deletion counts, and what is there stays.
            _metadata.Create($"t{i / 2}");
            Look();
            _metadata.Delete($"t{i / 2}");
            Look();
        }

        Assert.True(_stamps.Since(since, ["orders"], None).IsWhole);
        var all = _stamps.Since(since, null, None);
        Assert.Equal((true, "logs 0 1, orders 0 1 2 3"), (all.IsWhole, WatchedMetadata.Text(all)));
        Assert.True(_stamps.Since(_stamps.Now, ["orders"], None).IsEmpty);
        _metadata.Create("t0");
        Look();
        Assert.Equal("t0 0", WatchedMetadata.Text(_stamps.Since(_stamps.Now - 1, null, None)));
    }

    private void Look(params GroupId[] led) => _stamps.Look(_metadata.Snapshot, led);
}
