using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class BrokerStateTests
{
    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);

    [Fact]
    public void Apply_SetBrokerState_IsKeptWhenTheBrokerRegistersAgain()
    {
        Register(1, 2);
        Assert.True(Apply(new SetBrokerStateCommand(2, BrokerState.Draining)).IsOk);
        Assert.True(Apply(new SetBrokerStateCommand(2, BrokerState.Draining)).IsOk);
        Register(2);
        Assert.Equal(BrokerState.Draining, _state.Snapshot.Brokers[2].State);
        Assert.True(Apply(new SetBrokerStateCommand(2, BrokerState.Active)).IsOk);
        Assert.Equal(BrokerState.Active, _state.Snapshot.Brokers[2].State);
    }

    [Fact]
    public void Apply_SetBrokerStateThatCannotBe_IsRefused()
    {
        Register(1, 2);
        AssertRefused(ErrorCode.UnknownBroker, new SetBrokerStateCommand(3, BrokerState.Draining), "[1, 2]");
        AssertRefused(ErrorCode.InvalidArgument, new SetBrokerStateCommand(1, (BrokerState)9), "9");
        Assert.True(Apply(new SetBrokerStateCommand(1, BrokerState.Draining)).IsOk);
        AssertRefused(ErrorCode.InvalidArgument, new SetBrokerStateCommand(2, BrokerState.Draining), "no other broker");
    }

    [Fact]
    public void Apply_RemoveBrokerWithReplicas_IsRefusedWithTheirList()
    {
        Register(1, 2);
        AssertRefused(ErrorCode.MetadataNotAvailable, new RemoveBrokerCommand(2), "until the cluster has an id");
        Assert.True(Apply(new NameClusterCommand(5, [1])).IsOk);
        Apply(new CreateTopicCommand("a", 12, 1, 1, [.. Enumerable.Repeat<ImmutableArray<int>>([2], 12)]));
        AssertRefused(ErrorCode.BrokerNotEmpty, new RemoveBrokerCommand(2), "12 replicas: a/0, a/1, ");
        AssertRefused(ErrorCode.BrokerNotEmpty, new RemoveBrokerCommand(2), "a/9 and 2 more");
        Assert.True(Apply(new DeleteTopicCommand("a")).IsOk);
        Assert.True(Apply(new RemoveBrokerCommand(2)).IsOk);
        Assert.Equal([1], _state.Snapshot.Brokers.Keys);
    }

    [Fact]
    public void Apply_RemoveOfTheLastActiveBroker_IsRefused()
    {
        Register(1, 2);
        Assert.True(Apply(new NameClusterCommand(5, [1])).IsOk);
        Assert.True(Apply(new SetBrokerStateCommand(2, BrokerState.Draining)).IsOk);
        AssertRefused(ErrorCode.InvalidArgument, new RemoveBrokerCommand(1), "no other broker");
        AssertRefused(ErrorCode.UnknownBroker, new RemoveBrokerCommand(7), "Broker 7");
    }

    [Fact]
    public void Apply_NameCluster_IsDoneOnceAndForEver()
    {
        AssertRefused(ErrorCode.MetadataNotAvailable, new NameClusterCommand(5, [1]), "registered");
        Register(1, 2);
        Assert.Equal(5, Apply(new NameClusterCommand(5, [1, 2])).Payload);
        Assert.Equal(5, Apply(new NameClusterCommand(6, [1])).Payload);
        Assert.Equal((5L, "1, 2", "1, 2"), (
            _state.Snapshot.ClusterId,
            string.Join(", ", _state.Snapshot.Founders),
            string.Join(", ", _state.Snapshot.MetadataVoters)));
    }

    [Fact]
    public void Apply_JoinBroker_GivesTheSameAnswerAgain_AndAnotherIdentityToAnotherDirectory()
    {
        AssertRefused(ErrorCode.MetadataNotAvailable, new JoinBrokerCommand(Info(2, 20), 0), "without an id");
        Register(1);
        Apply(new NameClusterCommand(5, [1]));
        var joined = Apply(new JoinBrokerCommand(Info(2, 20), 0));
        Assert.Equal((true, (long)joined.Index.Value), (joined.IsOk, joined.Payload));
        Assert.Equal(joined.Payload, Apply(new JoinBrokerCommand(Info(2, 20), 0)).Payload);
        AssertRefused(ErrorCode.BrokerIdInUse, new JoinBrokerCommand(Info(2, 21), 0), "p:1");
        AssertRefused(ErrorCode.BrokerIdInUse, new JoinBrokerCommand(Info(1, 21), 0), "p:1");
        var wiped = Apply(new JoinBrokerCommand(Info(2, 21), 20));
        Assert.Equal((true, (long)wiped.Index.Value), (wiped.IsOk, wiped.Payload));
        Assert.Equal(wiped.Index, _state.Snapshot.Brokers[2].DirectorySince);
        Assert.Equal([1, 2], _state.Snapshot.MetadataMembers);
    }

    [Fact]
    public void Apply_RemovedBroker_MayNotComeBackWithWhatItHad()
    {
        Register(1);
        Apply(new NameClusterCommand(5, [1]));
        Apply(new JoinBrokerCommand(Info(2, 20), 0));
        Assert.True(Apply(new RemoveBrokerCommand(2)).IsOk);
        Assert.True(Apply(new RemoveBrokerCommand(2)).IsOk);
        Assert.Equal([1], _state.Snapshot.MetadataMembers);
        AssertRefused(ErrorCode.BrokerRemoved, new JoinBrokerCommand(Info(2, 20), 0), "removed");
        AssertRefused(ErrorCode.BrokerRemoved, new RegisterBrokerCommand(Info(2, 20)), "removed");
        AssertRefused(
            ErrorCode.BrokerRemoved, new ReplaceReplicaCommand(GroupId.Metadata, new ReplicaId(2), 20), "removed");
        Assert.True(Apply(new JoinBrokerCommand(Info(2, 21), 0)).IsOk);
        AssertRefused(ErrorCode.BrokerRemoved, new RegisterBrokerCommand(Info(2, 20)), "removed");
        Assert.Equal([1, 2], _state.Snapshot.MetadataMembers);
    }

    [Fact]
    public void Apply_SetMetadataVoters_HoldsOnlyForWhatItWasDecidedOn()
    {
        Register(1);
        Apply(new NameClusterCommand(5, [1]));
        Apply(new JoinBrokerCommand(Info(2, 20), 0));
        AssertRefused(ErrorCode.InvalidArgument, new SetMetadataVotersCommand([2], [1, 2]), "[1]");
        AssertRefused(ErrorCode.InvalidArgument, new SetMetadataVotersCommand([1], [1, 3]), "[1, 2]");
        AssertRefused(ErrorCode.InvalidArgument, new SetMetadataVotersCommand([1], []), "[]");
        Assert.True(Apply(new SetMetadataVotersCommand([1], [1, 2])).IsOk);
        Assert.True(Apply(new SetMetadataVotersCommand([1], [1, 2])).IsOk);
        AssertRefused(ErrorCode.BrokerNotEmpty, new RemoveBrokerCommand(2), "is a voter of the metadata log");
        Assert.Equal([1, 2], _state.Snapshot.MetadataVoters);
        var copy = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(_state.Snapshot));
        Assert.Equal(_state.Snapshot.MetadataVoters, copy.MetadataVoters);
        Assert.Equal(_state.Snapshot.Founders, copy.Founders);
        Assert.Equal(_state.Snapshot.ClusterId, copy.ClusterId);
        Assert.Equal(_state.Snapshot.MetadataReplicas, copy.MetadataReplicas);
    }

    private static BrokerInfo Info(int id, long directory) => new(id, "h", 1, "p:1", "", "v", directory);

    private void Register(params int[] brokers)
    {
        foreach (var broker in brokers)
        {
            Assert.True(Apply(new RegisterBrokerCommand(new BrokerInfo(broker, "h", 1, "p:1", "", "v", broker))).IsOk);
        }
    }

    private MetadataResult Apply(MetadataCommand command) =>
        _state.Apply(_state.Snapshot.Version.Next, MetadataCommandCodec.Encode(command));

    private void AssertRefused(ErrorCode error, MetadataCommand command, string words)
    {
        var before = _state.Snapshot;
        var result = Apply(command);
        Assert.Equal(error, result.Error);
        Assert.Contains(words, result.Message, StringComparison.Ordinal);
        Assert.Same(before.Brokers, _state.Snapshot.Brokers);
        Assert.Same(before.MetadataVoters, _state.Snapshot.MetadataVoters);
    }
}
