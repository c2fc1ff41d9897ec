using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>A low feature level is a final error only if a broker needs an upgrade.</summary>
public sealed class RisingLevelTests
{
    private readonly FakeMetadataGroup _group = new() { IsLeader = true };

    [Theory]
    [InlineData(true, FeatureLevel.Deliveries, ErrorCode.FeatureLevelTooLow)]
    [InlineData(true, FeatureLevel.QueueControl, ErrorCode.MetadataNotAvailable)]
    [InlineData(false, FeatureLevel.Deliveries, ErrorCode.MetadataNotAvailable)]
    public void Require_BelowTheLevel_SaysWhatNeedsIt(bool hasCaughtUp, int supported, ErrorCode expected)
    {
        Raise(FeatureLevel.Deliveries, supported);
        _group.HasCaughtUp = hasCaughtUp;
        var refusal = Assert.Throws<BrokerException>(() => FeatureGate.Require(FeatureLevel.QueueControl, "tracing a record", _group));
        Assert.Equal(expected, refusal.Code);
        Assert.StartsWith("The cluster's feature level is 8, and tracing a record needs 9: ", refusal.Message, StringComparison.Ordinal);
        FeatureGate.Require(FeatureLevel.Deliveries, "tracing a record", _group);
    }

    [Fact]
    public async Task Propose_OnANewCluster_WaitsForTheLevel()
    {
        var proposer = new MetadataProposer(new() { BrokerCount = 1 }, _group, new FakePeers(), TimeProvider.System, NullLogger.Instance);
        var command = new CreateTopicCommand("t", 1, 1, 9, []) { Config = TopicConfig.Default with { MaxRecordBytes = 2048 } };
        var proposal = proposer.ProposeAsync(command, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.False(proposal.IsCompleted);

        Raise(FeatureLevel.Settings, FeatureLevel.Settings);
        Assert.Equal(ErrorCode.None, (await proposal).Result.Error);
    }

    [Fact]
    public async Task Propose_ToALeaderThatHasYetToApplyTheLevel_IsTriedAgain()
    {
        Raise(FeatureLevel.Settings, FeatureLevel.Settings);
        (_group.IsLeader, _group.Leader) = (false, new ReplicaId(2));
        var answers = new Queue<MetadataResult>(
        [
            new(ErrorCode.FeatureLevelTooLow, "The cluster's feature level is 1", new LogIndex(1)),
            new(ErrorCode.None, "", new LogIndex(3)),
        ]);
        var peers = new FakePeers { OnRequest = (_, _, _) => new(MetadataForward.EncodeResponse(answers.Dequeue())) };
        var options = new MetadataOptions { BrokerCount = 1 };
        var proposer = new MetadataProposer(options, _group, peers, TimeProvider.System, NullLogger.Instance);
        var command = new CreateTopicCommand("t", 1, 1, 9, []) { Config = new() { MaxRecordBytes = 2048 } };

        var (result, mayBeRepeated) = await proposer.ProposeAsync(
            command, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        Assert.Equal((ErrorCode.None, false, 2), (result.Error, mayBeRepeated, peers.Requests));
    }

    [Fact]
    public async Task Propose_RefusedWhenAppliedAndMetadataMovesOn_IsFinal()
    {
        Raise(FeatureLevel.Settings, FeatureLevel.Settings);
        (_group.IsLeader, _group.Leader) = (false, new ReplicaId(2));
        var peers = new FakePeers
        {
            OnRequest = (_, _, _) =>
            {
                var refusal = new MetadataResult(ErrorCode.FeatureLevelTooLow, "Refused", _group.Snapshot.Version.Next);
                _group.Register(3);
                return new(MetadataForward.EncodeResponse(refusal));
            },
        };
        var options = new MetadataOptions { BrokerCount = 1 };
        var proposer = new MetadataProposer(options, _group, peers, TimeProvider.System, NullLogger.Instance);

        var (result, _) = await proposer.ProposeAsync(
            new CreateTopicCommand("t", 1, 1, 9, []), TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);

        Assert.Equal((ErrorCode.FeatureLevelTooLow, 1), (result.Error, peers.Requests));
    }

    private void Raise(int level, int supported)
    {
        _group.Apply(new RegisterBrokerCommand(new(1, "h", 1, "h:2", "", new FeatureLevels(FeatureLevel.First, supported).Announce("1"), 1)));
        _group.Apply(new SetFeatureLevelCommand(level));
    }
}
