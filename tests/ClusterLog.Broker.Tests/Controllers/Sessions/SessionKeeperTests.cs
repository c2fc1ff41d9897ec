using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Sessions;

/// <summary>Broker 1 has one queue, and broker 2 opens and ends sessions.</summary>
public sealed class SessionKeeperTests : IShards
{
    private readonly FakeMetadataGroup _group = new();
    private readonly SessionKeeper _keeper;
    private int _announcements;
    private long _changes;

    public SessionKeeperTests()
    {
        var levels = new FeatureLevels(FeatureLevel.First, FeatureLevel.Compatibility).Announce("1");
        Apply(new RegisterBrokerCommand(new(1, "h", 1, "h:2", "", levels, 1)));
        Apply(new SetFeatureLevelCommand(FeatureLevel.Compatibility));
        Apply(new CreateTopicCommand("t", 1, 1, 9, [[1]]));
        Apply(new CreateSubscriptionCommand("s", "t", 10, [], SubscriptionSettings.Default with { FailuresMax = 0 }));

        var (peers, time) = (new FakePeers(), TimeProvider.System);
        var service = new MetadataService(
            new() { BrokerCount = 1 }, _group, peers, peers, time, new Random(1), NullLogger.Instance);
        _keeper = new(1, _group, service, peers, this, time) { BytesFrom = static _ => 0, Ids = new Random(1) };
    }

    [Fact]
    public async Task RunOnce_SessionEndsAfterARoundSawIt_TellsTheQueuesOnce()
    {
        var id = Open();
        Assert.Equal(0, await RunRoundAsync());
        Assert.False(_keeper.HasEnded(id));
        End(id);

        Assert.Equal(1, await RunRoundAsync());
        Assert.Equal(0, await RunRoundAsync());
        Assert.True(_keeper.HasEnded(id));
    }

    [Fact]
    public async Task RunOnce_SessionOpensAndEndsBetweenTwoRounds_TellsTheQueues()
    {
        // The queue applies a lease of the session while this broker's metadata is still behind.
        Assert.Equal(0, await RunRoundAsync());
        var expectedId = (long)_group.Snapshot.Version.Next.Value;
        Assert.False(_keeper.HasEnded(expectedId));
        Assert.Equal(0, await RunRoundAsync());

        Assert.Equal(expectedId, Open());
        End(expectedId);

        Assert.Equal(1, await RunRoundAsync());
        Assert.True(_keeper.HasEnded(expectedId));
    }

    bool IShards.Post(GroupId group, IShardWork work)
    {
        _announcements++;
        return true;
    }

    /// <returns>How often the queue was told of an ended session.</returns>
    private async Task<int> RunRoundAsync()
    {
        _announcements = 0;
        await _keeper.RunOnceAsync(NullLogger.Instance, TestContext.Current.CancellationToken);
        return _announcements;
    }

    private long Open() => Change(CatalogChange.Put(new(LiveSessions.KeyOf(2), default), expected: 0));

    private void End(long id) => Change(CatalogChange.Delete(LiveSessions.KeyOf(2), expected: id));

    private long Change(CatalogChange change) => Apply(new AlterCatalogCommand(++_changes, [change])).Payload;

    private MetadataResult Apply(MetadataCommand command)
    {
        var result = _group.Apply(command);
        Assert.True(result.Error == ErrorCode.None, result.Message);
        return result;
    }
}
