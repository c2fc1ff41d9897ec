using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Moves = ClusterLog.Kafka.Admin.AlterPartitionReassignmentsRequest;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class AssignmentTests(KafkaCluster cluster) : IDisposable
{
    private readonly RawClient _client = cluster.Connect();
    private readonly string _topic = NewName();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Create_WithTwoReplicas_GetsThree()
    {
        var created = await CreateAsync(new(_topic, 1, 2, [], []));

        Assert.Equal((KafkaError.None, 3), (created.Error, (int)created.Replicas));
        Assert.Equal(3, (await DescribeAsync())[0].Replicas.Length);
    }

    [Fact]
    public async Task TopicThatAskedForTwoReplicas_TakesWhatKafkaAllowsForTwo()
    {
        using var admin = cluster.Admin();
        var created = await CreateAsync(new(_topic, 1, 2, [], [new("min.insync.replicas", "3")]));
        Assert.Equal((KafkaError.None, 3), (created.Error, (int)created.Replicas));
        await cluster.SettleAsync();

        var resource = new ConfigResource { Type = ResourceType.Topic, Name = _topic };
        await admin.AlterConfigsAsync(new() { [resource] = [new() { Name = "min.insync.replicas", Value = "3" }] });
        await admin.CreatePartitionsAsync(
            [new() { Topic = _topic, IncreaseTo = 3, ReplicaAssignments = [[1, 2], [3, 1]] }]);
        await cluster.SettleAsync();

        Assert.Equal([[1, 2, 3], [3, 1, 2]], (await DescribeAsync()).Skip(1).Select(one => one.Replicas));
    }

    [Fact]
    public async Task ManualAssignment_IsKeptExactly_AndItsFirstReplicaLeads()
    {
        using var admin = cluster.Admin();
        await admin.CreateTopicsAsync(
            [new() { Name = _topic, NumPartitions = 1, ReplicasAssignments = new() { [0] = [3, 1] } }]);
        await cluster.SettleAsync();
        await admin.CreatePartitionsAsync([new() { Topic = _topic, IncreaseTo = 2, ReplicaAssignments = [[3, 2]] }]);
        await cluster.SettleAsync();

        Assert.Equal([[3, 1], [3, 2]], (await DescribeAsync()).Select(one => one.Replicas));
        await UntilAsync(async () => (await DescribeAsync()).All(one => one.Leader == 3));
        var refused = await Assert.ThrowsAsync<CreatePartitionsException>(() =>
            admin.CreatePartitionsAsync([new() { Topic = _topic, IncreaseTo = 4, ReplicaAssignments = [[1], [2]] }]));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, refused.Results[0].Error.Code);
    }

    [Theory]
    [InlineData("0:1,1")]
    [InlineData("0:9")]
    [InlineData("0:")]
    [InlineData("1:1")]
    [InlineData("0:1 0:2")]
    [InlineData("0:1 1:1,2")]
    public async Task Create_WithAnInvalidAssignment_IsRefused(string text)
    {
        var assignments =
            from partition in text.Split(' ')
            let brokers = partition[2..].Where(char.IsDigit).Select(digit => digit - '0')
            select new CreateTopicsRequest.Assignment(partition[0] - '0', [.. brokers]);

        var created = await CreateAsync(new(_topic, -1, -1, [.. assignments], []));

        Assert.Equal(KafkaError.InvalidReplicaAssignment, created.Error);
    }

    [Fact]
    public async Task Reassignment_ChangesTheReplicaCount_AndKeepsTheRecords()
    {
        await CreateAsync(new(_topic, -1, -1, [new(0, [1])], []));
        await _client.AskAsync<ClusterLog.Kafka.Data.ProduceResponse>(RawClient.Produce(_topic, RawClient.Batch(3)));

        Assert.Equal(KafkaError.NoReassignmentInProgress, await MoveAsync(null));
        Assert.Equal(KafkaError.InvalidReplicaAssignment, await MoveAsync([]));
        Assert.Equal(KafkaError.InvalidReplicationFactor, await MoveAsync([1, 2, 3], allowsCountChange: false));
        Assert.Equal(KafkaError.UnknownTopicOrPartition, await MoveAsync([1], partition: 1));
        Assert.Equal(KafkaError.None, await MoveAsync([1, 3, 2]));

        var list = new ListPartitionReassignmentsRequest(0, [new(_topic, [0])]);
        await UntilAsync(async () => (await _client.AskAsync<ListPartitionReassignmentsResponse>(list)).Topics is []);
        Assert.Equal("1,3,2", string.Join(',', (await DescribeAsync())[0].Replicas));
        Assert.Equal(3, cluster.Hosts[0].Metadata.Snapshot.Topics[_topic].ReplicaCount);
        Assert.Equal(3, (await cluster.ReadNativeAsync(_topic)).Length);
    }

    [Fact]
    public async Task Quorum_IsDescribedByEveryBroker()
    {
        foreach (var broker in Enumerable.Range(1, cluster.Size))
        {
            using var client = cluster.Connect(broker);
            DescribeQuorumResponse? quorum = null;
            var request = new DescribeQuorumRequest([new(QuorumHandler.MetadataTopic, [new(0)])]);
            await UntilAsync(async () => (quorum = await client.AskAsync<DescribeQuorumResponse>(request)).Error == 0);

            var log = quorum!.Topics[0].Partitions[0];
            Assert.Equal([1, 2, 3], log.Voters.Select(voter => voter.Id));
            Assert.InRange(log.HighWatermark, 1, log.Voters.Single(voter => voter.Id == log.Leader).EndOffset);
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task MovesAndElections_WithABrokerDown_ReportAsKafkaDoes()
    {
        await using var own = new KafkaCluster();
        await own.InitializeAsync();
        using var admin = own.Admin();
        using var client = own.Connect();
        CreateTopicsRequest.Topic[] topics =
            [Assigned("moved", [1]), Assigned("led", [3, 1, 2]), Assigned("lost", [3]), Assigned("swapped", [1, 2])];
        await client.AskAsync<CreateTopicsResponse>(new CreateTopicsRequest(topics, 60_000, false));
        await own.KillAsync(3);
        await UntilAsync(() => !own.Hosts[0].IsConnectedTo(3));
        var list = new ListPartitionReassignmentsRequest(0, null);

        await AlterAsync("moved", [2, 3]);
        var move = (await client.AskAsync<ListPartitionReassignmentsResponse>(list)).Topics.Single().Partitions[0];
        Assert.Equal([[2, 3, 1], [2, 3], [1]], new[] { move.Replicas, move.Adding, move.Removing });
        await AlterAsync("moved", null);
        Assert.Empty((await client.AskAsync<ListPartitionReassignmentsResponse>(list)).Topics);

        await UntilAsync(async () => await ElectAsync("led", 0) == KafkaError.PreferredLeaderNotAvailable);
        Assert.Equal(KafkaError.EligibleLeadersNotAvailable, await ElectAsync("lost", 1));
        Assert.Equal(KafkaError.ElectionNotNeeded, await ElectAsync("swapped", 1));
        await AlterAsync("swapped", [2, 1]);
        await UntilAsync(async () => await ElectAsync("swapped", 0) is KafkaError.None or KafkaError.ElectionNotNeeded);
        Assert.Equal(2, admin.GetMetadata("swapped", Patience).Topics[0].Partitions[0].Leader);

        static CreateTopicsRequest.Topic Assigned(string name, int[] brokers) =>
            new(name, -1, -1, [new(0, brokers)], []);

        async Task AlterAsync(string topic, int[]? brokers)
        {
            var request = new Moves(60_000, true, [new(topic, [new(0, brokers)])]);
            var response = await client.AskAsync<AlterPartitionReassignmentsResponse>(request);
            Assert.Equal(KafkaError.None, response.Topics[0].Partitions[0].Error);
        }

        async Task<KafkaError> ElectAsync(string topic, int type)
        {
            var request = new ElectLeadersRequest((Kafka.Admin.ElectionType)type, [new(topic, [0])], 60_000);
            return (await client.AskAsync<ElectLeadersResponse>(request)).Topics[0].Partitions[0].Error;
        }
    }

    private async Task<CreateTopicsResponse.Topic> CreateAsync(CreateTopicsRequest.Topic topic) =>
        (await _client.AskAsync<CreateTopicsResponse>(new CreateTopicsRequest([topic], 60_000, false))).Topics[0];

    private async Task<MetadataResponse.Partition[]> DescribeAsync()
    {
        var request = new MetadataRequest([new(Guid.Empty, _topic)], false, false, false);
        return (await _client.AskAsync<MetadataResponse>(request)).Topics[0].Partitions;
    }

    private async Task<KafkaError> MoveAsync(int[]? brokers, bool allowsCountChange = true, int partition = 0)
    {
        var request = new Moves(60_000, allowsCountChange, [new(_topic, [new(partition, brokers)])]);
        return (await _client.AskAsync<AlterPartitionReassignmentsResponse>(request)).Topics[0].Partitions[0].Error;
    }
}
