using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class FeatureLevelStateTests
{
    private const string Earlier = "0.1.0";
    private const string Current = "0.2.0+levels.1-2";

    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);

    [Fact]
    public void SetFeatureLevel_WhileABrokerHasNotAnnouncedIt_IsRefusedAndNamesIt()
    {
        AssertRefused(ErrorCode.FeatureLevelMismatch, new SetFeatureLevelCommand(2), "no broker is registered");
        Register(1, Current);
        Register(2, Earlier);
        AssertRefused(
            ErrorCode.FeatureLevelMismatch,
            new SetFeatureLevelCommand(2),
            "broker 2 runs version 0.1.0, which supports feature level 1");
        Register(2, "0.9.0+levels.3-4");
        AssertRefused(ErrorCode.FeatureLevelMismatch, new SetFeatureLevelCommand(2), "feature levels 3 to 4");
        Assert.Equal((1, LogIndex.Zero), (_state.Snapshot.FeatureLevel, _state.Snapshot.FeatureLevelSince));
    }

    [Fact]
    public void SetFeatureLevel_WhenAllHaveAnnouncedIt_RisesForEver()
    {
        var since = Raise();
        Assert.Equal((2, since), (_state.Snapshot.FeatureLevel, _state.Snapshot.FeatureLevelSince));
        Assert.True(Apply(new SetFeatureLevelCommand(1)).IsOk);
        Assert.True(Apply(new SetFeatureLevelCommand(2)).IsOk);
        Assert.Equal((2, since), (_state.Snapshot.FeatureLevel, _state.Snapshot.FeatureLevelSince));
        AssertRefused(ErrorCode.FeatureLevelMismatch, new SetFeatureLevelCommand(3), "broker 1 runs version 0.2.0");
    }

    [Fact]
    public void RegisterAndJoin_OfAVersionBelowTheLevel_AreRefusedFromThenOn()
    {
        Register(1, Current);
        Register(2, Current);
        Register(2, Earlier);
        Register(2, Current);
        Assert.True(Apply(new SetFeatureLevelCommand(2)).IsOk);
        Assert.True(Apply(new NameClusterCommand(5, [1, 2])).IsOk);
        AssertRefused(
            ErrorCode.FeatureLevelMismatch,
            new RegisterBrokerCommand(Broker(2, Earlier)),
            "Broker 2 runs version 0.1.0, which supports feature level 1, but the cluster is at feature level 2");
        AssertRefused(ErrorCode.FeatureLevelMismatch, new RegisterBrokerCommand(Broker(2, "0.9.0+levels.3-4")), "feature levels 3 to 4");
        AssertRefused(ErrorCode.FeatureLevelMismatch, new JoinBrokerCommand(Broker(3, Earlier), 0), "Broker 3 runs version 0.1.0");
        Assert.Equal(Current, _state.Snapshot.Brokers[2].Version);
        Assert.True(Apply(new JoinBrokerCommand(Broker(3, "0.3.0+levels.2-3"), 0)).IsOk);
    }

    [Fact]
    public void Capture_AtTheFirstLevel_IsWhatEarlierVersionsRead()
    {
        Register(1, Current);
        var bytes = MetadataSnapshotCodec.Encode(_state.Snapshot);
        Assert.Equal("4d01", Convert.ToHexStringLower(bytes.Span[..2]));
        Assert.Equal(0x95, StateEnvelope.Open(bytes, StateEnvelope.Metadata, version: 1).Span[0]);
        Assert.Equal(FeatureLevel.First, MetadataSnapshotCodec.Decode(bytes).FeatureLevel);
    }

    [Fact]
    public void Capture_AtAHigherLevel_ReadsBackAndIsRefusedByEarlierVersions()
    {
        Raise();
        var bytes = MetadataSnapshotCodec.Encode(_state.Snapshot);
        var restored = new MetadataState(NullLogger<MetadataState>.Instance);
        restored.Restore(_state.Snapshot.Version, bytes);
        Assert.Equal(MetadataText.Of(_state.Snapshot), MetadataText.Of(restored.Snapshot));
        Assert.Equal((2, _state.Snapshot.FeatureLevelSince), (restored.Snapshot.FeatureLevel, restored.Snapshot.FeatureLevelSince));

        // What 6db844c does with a state: it asks for version 1.
        var refusal = Assert.Throws<InvalidDataException>(() => StateEnvelope.Open(bytes, StateEnvelope.Metadata, version: 1));
        Assert.Contains("expected kind 'M' in version 1, found kind 'M' in version 2", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Restore_OfALevelThatIsNotSpoken_SaysWhichIsNeeded()
    {
        var bytes = MetadataSnapshotCodec.Encode(_state.Snapshot with { FeatureLevel = FeatureLevel.Spoken.Highest + 1 });
        var refusal = Assert.Throws<FeatureLevelException>(() => _state.Restore(_state.Snapshot.Version, bytes));
        Assert.Contains($"at feature level {FeatureLevel.Spoken.Highest + 1}", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(FeatureLevel.Spoken.ToString(), refusal.Message, StringComparison.Ordinal);
        Assert.Same(MetadataSnapshot.Empty, _state.Snapshot);
    }

    [Fact]
    public void IsOfALaterVersion_OfEachKind_IsSoOfUnknownOnesOnly()
    {
        foreach (var (command, _) in MetadataCodecTests.Golden)
        {
            Assert.False(MetadataCommandCodec.IsOfALaterVersion(MetadataCommandCodec.Encode(command), out _));
        }

        Assert.True(MetadataCommandCodec.IsOfALaterVersion(Convert.FromHexString("926305"), out var kind));
        Assert.Equal(99, kind);
        Assert.False(MetadataCommandCodec.IsOfALaterVersion(Convert.FromHexString("c0"), out _));
    }

    [Fact]
    public void Gate_BelowTheLevelThatACommandNeeds_NamesWhoHoldsItBack()
    {
        Register(1, Current);
        Register(2, Earlier);
        var refusal = FeatureGate.Refuse(new RemoveBrokerCommand(1), _state.Snapshot);
        Assert.Equal(ErrorCode.FeatureLevelTooLow, refusal!.Error);
        Assert.Equal(
            "The cluster's feature level is 1, and removing a broker needs 2: "
            + "broker 2 runs version 0.1.0, which supports feature "
            + "level 1.",
            refusal.Message);
        Assert.Null(FeatureGate.Refuse(new SetBrokerStateCommand(1, BrokerState.Draining), _state.Snapshot));
        Register(2, Current);
        Assert.NotNull(FeatureGate.Refuse(new RemoveBrokerCommand(1), _state.Snapshot));
        Assert.True(Apply(new SetFeatureLevelCommand(2)).IsOk);
        Assert.Null(FeatureGate.Refuse(new RemoveBrokerCommand(1), _state.Snapshot));
    }

    private static BrokerInfo Broker(int id, string version) => new(id, "h", 9000, "p:1", string.Empty, version, id);

    private LogIndex Raise()
    {
        Register(1, Current);
        Register(2, Current);
        return Apply(new SetFeatureLevelCommand(2)).Index;
    }

    private void Register(int id, string version) => Assert.True(Apply(new RegisterBrokerCommand(Broker(id, version))).IsOk);

    private MetadataResult Apply(MetadataCommand command) =>
        _state.Apply(_state.Snapshot.Version.Next, MetadataCommandCodec.Encode(command));

    private void AssertRefused(ErrorCode expected, MetadataCommand command, string words)
    {
        var before = _state.Snapshot;
        var result = Apply(command);
        Assert.Equal(expected, result.Error);
        Assert.Contains(words, result.Message, StringComparison.Ordinal);
        Assert.Equal(before, _state.Snapshot with { Version = before.Version });
    }
}
