using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Watching;

public sealed class MetadataWatchesTests : IAsyncDisposable
{
    private const long Source = 7;

    private readonly WatchedMetadata _metadata = new();
    private readonly LeaderTable _leaders = new();
    private readonly ManualTimeProvider _time = new();
    private readonly MetadataWatches _watches;

    public MetadataWatchesTests()
    {
        _watches = new MetadataWatches(Source, _leaders, _time);
        _metadata.Create("orders", partitions: 100);
        _metadata.Create("logs");
        _watches.OnSnapshot(_metadata.Snapshot);
        _time.Advance(MetadataWatches.GatherTime);
    }

    public ValueTask DisposeAsync() => _watches.DisposeAsync();

    [Fact]
    public void ManyLeadersChange_WhoFollowsTheTopicIsWokenOnceWithAll_AndOthersNotAtAll()
    {
        var (orders, logs, all) = (Wait("orders"), Wait("logs"), Wait(null));
        for (var partition = 0; partition < 100; partition++)
        {
            _leaders.Update(_metadata.GroupOf("orders", partition), new Term(1), new ReplicaId(1));
        }

        Assert.False(orders.Woken.IsCompleted);
        _time.Advance(MetadataWatches.GatherTime);
        Assert.Equal((true, false, true), (orders.Woken.IsCompleted, logs.Woken.IsCompleted, all.Woken.IsCompleted));
        Assert.Equal(100, Assert.Single(_watches.Read(orders).Topics).Partitions.Length);

        // Nothing runs while nothing changes, however many wait.
        Assert.Equal(0, _time.TimerCount);
    }

    [Fact]
    public void TheBrokersOwnTopic_IsNewsForWhoAsksForItByNameOnly()
    {
        var (named, all) = (Wait("__groups"), Wait(null));
        _metadata.CreateInternal("__groups");
        _watches.OnSnapshot(_metadata.Snapshot);
        _time.Advance(MetadataWatches.GatherTime);
        Assert.Equal((true, false), (named.Woken.IsCompleted, all.Woken.IsCompleted));
        Assert.Equal("__groups 0", WatchedMetadata.Text(_watches.Read(named)));
        Assert.Empty(_watches.Read(all).Topics);
    }

    [Fact]
    public void WhatIsNoNews_WakesNobodyAndSetsNoTimer()
    {
        var group = _metadata.GroupOf("orders");
        _leaders.Update(group, new Term(3), new ReplicaId(1));
        _time.Advance(MetadataWatches.GatherTime);
        var orders = Wait("orders");
        _leaders.Update(group, new Term(3), new ReplicaId(1));
        _leaders.Update(group, new Term(2), new ReplicaId(2));
        _leaders.ForgetLeader(new ReplicaId(2));
        _metadata.Apply(new AllocateProducerIdsCommand(10));
        _watches.OnSnapshot(_metadata.Snapshot);
        Assert.Equal(0, _time.TimerCount);

        // What clients do not see of a topic is looked at, and wakes nobody either.
        var all = Wait(null);
        _metadata.Apply(new AlterTopicCommand("orders", SettingChanges.OfTopic("retention.time=5ms")));
        _watches.OnSnapshot(_metadata.Snapshot);
        Assert.Equal(1, _time.TimerCount);
        _time.Advance(MetadataWatches.GatherTime);
        Assert.Equal((false, false), (orders.Woken.IsCompleted, all.Woken.IsCompleted));
    }

    [Fact]
    public void ABrokerMoves_WakesEverybody()
    {
        var logs = Wait("logs");
        _metadata.Register(2, port: 1234);
        _watches.OnSnapshot(_metadata.Snapshot);
        _time.Advance(MetadataWatches.GatherTime);
        Assert.True(logs.Woken.IsCompleted);
        Assert.True(_watches.Read(logs).HasBrokers);
    }

    [Fact]
    public void AnAnswerOfAnotherLife_OfAHigherVersion_CountsForNothing()
    {
        var stranger = new MetadataWatch(Source + 1, 1_000, ["logs"], [], 0);
        var changes = _watches.ReadOrWait(stranger);
        Assert.Equal((true, "logs 0"), (changes?.IsWhole, WatchedMetadata.Text(changes!)));
    }

    [Fact]
    public void WhatIsAskedForTheFirstTime_IsToldAsItIsNow_AndWhoWaitsHearsOfItInTime()
    {
        var waiting = Wait("new");
        _metadata.Create("new", partitions: 2);
        _watches.OnSnapshot(_metadata.Snapshot);
        var version = _watches.Read(waiting).Version;
        var first = new MetadataWatch(Source, version, ["logs"], ["new"], 0);
        Assert.Equal("new 0 1", WatchedMetadata.Text(_watches.ReadOrWait(first)!));
        Assert.False(waiting.Woken.IsCompleted);
        _time.Advance(MetadataWatches.GatherTime);
        Assert.True(waiting.Woken.IsCompleted);
        Assert.Equal("new 0 1", WatchedMetadata.Text(_watches.Read(waiting)));
    }

    [Fact]
    public void Stop_WakesWhoWaits_AndNobodyWaitsAfterIt()
    {
        var waiting = Wait("logs");
        _watches.Stop();
        Assert.True(waiting.Woken.IsCompleted);
        Assert.NotNull(_watches.ReadOrWait(new MetadataWatch(Source, _watches.Read(waiting).Version, ["logs"], [], 1_000)));
    }

    /// <summary>Someone who knows all there is, and waits for more.</summary>
    private MetadataWatch Wait(string? topic)
    {
        string[]? topics = topic is null ? null : [topic];
        var version = _watches.Read(new MetadataWatch(0, 0, topics, [], 0)).Version;
        var watch = new MetadataWatch(Source, version, topics, [], 1_000);
        Assert.Null(_watches.ReadOrWait(watch));
        return watch;
    }
}
