using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SubscriptionServiceTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);
    private static readonly SubscriptionSettings Settings = new() { DeadLetterTopic = "mails.dead" };

    private readonly FakeMetadataGroup _group = new() { IsLeader = true, Leader = new ReplicaId(1) };
    private readonly FakePeers _peers = new();
    private readonly MetadataService _service;

    public SubscriptionServiceTests()
    {
        _group.Apply(new RegisterBrokerCommand(new BrokerInfo(1, "h", 1, "h:2", "h:3", FeatureLevel.Spoken.Announce("v"), 1)));
        _group.Apply(new CreateTopicCommand("orders", 1, 1, 0, [[1]]));
        _service = new MetadataService(
            new MetadataOptions { BrokerCount = 1, RetryDelay = TimeSpan.FromMilliseconds(2) },
            _group,
            _peers,
            _peers,
            TimeProvider.System,
            new Random(1),
            NullLogger<MetadataService>.Instance);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Create_WhileTheClusterIsAboutToRise_WaitsForThat()
    {
        var creation = CreateAsync("orders");
        Assert.False(creation.IsCompleted);
        _group.Apply(new SetFeatureLevelCommand(FeatureLevel.Queues));
        await creation;
        Assert.Contains("mails", _group.Snapshot.Subscriptions.Keys);
        Assert.Single(_group.Snapshot.Topics["mails.dead"].Partitions);
    }

    [Fact]
    public async Task Create_OfOneThatCannotBe_MakesNoTopicForDeadLetters()
    {
        _group.Apply(new SetFeatureLevelCommand(FeatureLevel.Queues));
        var error = await Assert.ThrowsAsync<BrokerException>(() => CreateAsync("nothing"));
        Assert.Equal(ErrorCode.UnknownTopic, error.Code);
        Assert.Equal(["orders"], _group.Snapshot.Topics.Keys);
    }

    [Fact]
    public async Task CreateAndDelete_WhoseAnswerWasLost_FindWhatTheyHaveDone()
    {
        _group.Apply(new SetFeatureLevelCommand(FeatureLevel.Queues));
        _group.Apply(new CreateTopicCommand("mails.dead", 1, 1, 0, [[1]]));
        _group.AfterApply = static number =>
        {
            if (number is 1 or 3)
            {
                throw new BrokerException(ErrorCode.RequestTimedOut, "lost");
            }
        };
        await CreateAsync("orders");
        Assert.Equal((2, 1), (_group.Proposals, _group.Snapshot.Subscriptions.Count));
        await _service.DeleteSubscriptionAsync("mails", Long, Token);
        Assert.Equal((4, 0), (_group.Proposals, _group.Snapshot.Subscriptions.Count));
        var error = await Assert.ThrowsAsync<BrokerException>(() => _service.DeleteSubscriptionAsync("mails", Long, Token));
        Assert.Equal(ErrorCode.UnknownSubscription, error.Code);
    }

    private Task CreateAsync(string topic) => _service.CreateSubscriptionAsync("mails", topic, [], Settings, Long, Token);
}
