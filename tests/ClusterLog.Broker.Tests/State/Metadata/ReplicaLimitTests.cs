using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>Four brokers, of which the first three have four replicas each. That is also the limit.</summary>
public sealed class ReplicaLimitTests
{
    private static readonly GroupId First = new(1);

    private MetadataSnapshot _state = MetadataSnapshot.Empty;
    private int _limit = 4;

    public ReplicaLimitTests()
    {
        for (var broker = 1; broker <= 4; broker++)
        {
            Apply(new RegisterBrokerCommand(new BrokerInfo(broker, "h", 1, "p:1", "", "v", broker)));
        }

        _state = _state with { FeatureLevel = FeatureLevel.KafkaBatches };
        Run(new CreateTopicCommand("t", 4, 3, 1, [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 2, 3]]) { IsPinned = true });
    }

    [Fact]
    public void Create_BeyondTheLimit_IsRefusedUntilATopicIsDeleted()
    {
        var message = Run(Create("u", partitions: 1, replicas: 2), ErrorCode.TooManyTopics);
        Assert.Contains(
            "has 4 partition replicas, and the new topic 'u' needs 1 more. The limit is 4 per broker.", message);
        Assert.Contains("Topics.ReplicasPerBrokerMax", message);
        Run(new AddPartitionsCommand("t", 5, []), ErrorCode.TooManyTopics);
        Run(Create("restored", 1, 2) with { IgnoresTenantLimits = true }, ErrorCode.TooManyTopics);

        Run(new DeleteTopicCommand("t"));
        Run(Create("u", partitions: 1, replicas: 2));
    }

    [Fact]
    public void Create_SomeBrokersAreFull_UsesTheOthers()
    {
        Run(Create("u", partitions: 4, replicas: 1));
        Assert.All(_state.Topics["u"].Partitions, static one => Assert.Equal(4, one.Replicas[0].Value));
    }

    [Fact]
    public void CreateQueue_BeyondTheLimit_LeavesNothingBehind()
    {
        var queue = new CreateQueueCommand(Create("q", 1, 3), new("q", "q", 7, [], new() { FailuresMax = 0 }), []);

        Run(queue, ErrorCode.TooManyTopics);
        Assert.Equal(["t"], _state.Topics.Keys);
    }

    [Fact]
    public void Apply_TwoCreatesPreparedAtOnce_RefusesTheSecondWhateverTheLocalSetting()
    {
        var (first, second) = (Prepare(Create("u", 3, 1)).Command!, Prepare(Create("v", 3, 1)).Command!);
        _limit = 1000;

        Assert.Equal(ErrorCode.None, Apply(first).Error);
        Assert.Equal(ErrorCode.TooManyTopics, Apply(second).Error);
        Assert.Equal(ErrorCode.None, Apply(first).Error);
        Assert.DoesNotContain("v", _state.Topics.Keys);
    }

    [Fact]
    public void Prepare_DuringAnUpgrade_RefusesButWritesNothingNew()
    {
        _state = _state with { FeatureLevel = FeatureLevel.KafkaTools };

        Assert.Equal(ErrorCode.TooManyTopics, Prepare(Create("u", 5, 1)).Refusal?.Error);
        Assert.Equal(0, Prepare(Create("u", 4, 1)).Command?.ReplicasPerBrokerMax);
    }

    [Fact]
    public void Move_ToAFullBroker_IsRefusedUnlessTheControllerChoseIt()
    {
        Run(Create("u", partitions: 1, replicas: 1));
        var partition = _state.Topics["u"].Partitions[0];

        Run(new AssignReplicasCommand(partition.Group, [1]), ErrorCode.TooManyTopics);
        Run(new PinPartitionCommand(partition.Group, [4, 1], AskedAt: 1), ErrorCode.TooManyTopics);
        Run(new AssignReplicasCommand(partition.Group, [1]) { Expected = partition.AssignedAt });
    }

    [Fact]
    public void SetReplicaCount_BeyondTheRoomOfAllBrokers_IsRefused()
    {
        Run(Create("u", partitions: 2, replicas: 1));

        Run(new SetReplicaCountCommand("u", 3), ErrorCode.TooManyTopics);
        Run(new SetReplicaCountCommand("u", 2));
    }

    [Fact]
    public void ClusterAboveTheLimit_CanStillBeRepairedAndShrunk()
    {
        _limit = 1;
        Run(Create("u", partitions: 1, replicas: 3), ErrorCode.TooManyTopics);

        Run(new CreateTopicCommand(InternalTopics.Groups, 2, 0, InternalTopics.CreationId, []));
        Run(new SetReplicaCountCommand(InternalTopics.Groups, 4));
        Run(new SetBrokerStateCommand(1, BrokerState.Draining));
        Run(new AssignReplicasCommand(First, [4, 2, 3]));
        Run(new ReplaceReplicaCommand(First, new ReplicaId(2), DirectoryId: 2));
        Run(new SetReplicaCountCommand("t", 2));
        Run(new DeleteTopicCommand("t"));
    }

    private static CreateTopicCommand Create(string name, int partitions, int replicas) =>
        new(name, partitions, replicas, CreationId: name[0], []);

    private (MetadataCommand? Command, MetadataResult? Refusal) Prepare(MetadataCommand command) =>
        MetadataPreparation.Prepare(command, _state, new() { BrokerCount = 4, ReplicasPerBrokerMax = _limit });

    private MetadataResult Apply(MetadataCommand command)
    {
        var decoded = MetadataCommandCodec.Decode(MetadataCommandCodec.Encode(command), out _)!;
        (_state, var result) = MetadataState.Apply(_state with { Version = _state.Version.Next }, decoded);
        return result;
    }

    private string Run(MetadataCommand command, ErrorCode expected = ErrorCode.None)
    {
        var (prepared, refusal) = Prepare(command);
        var result = refusal ?? Apply(prepared!);
        Assert.True(result.Error == expected, $"{result.Error}: {result.Message}");
        return result.Message;
    }
}
