using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Groups;

public sealed class ShareGroupTests(SingleBroker cluster)
{
    private MetadataSnapshot Metadata => cluster.Hosts[0].Metadata.Snapshot;

    [Fact]
    public async Task FirstJoin_CreatesTheSubscriptionAtTheEnd_AndTheGroupIsShown()
    {
        var topic = await cluster.CreateTopicAsync(2);
        using var group = await RawShareGroup.OpenAsync(cluster);
        await ProduceAsync(group, topic, 3);

        await group.UntilAssignedAsync(2, topic);
        await ProduceAsync(group, topic, 2);

        Assert.Equal([(3, 2), (0, 0)], await group.OffsetsAsync());
        var settings = Metadata.Subscriptions[group.Name].Settings;
        Assert.Equal(
            (group.Name, 30_000, 5, 0, 2_000, $"{group.Name}.dead"),
            (settings.ShareGroup, settings.LeaseMs, settings.FailuresMax, settings.BackoffMs, settings.InFlightMax,
                settings.DeadLetterTopic));
        var described = await group.DescribeAsync();
        Assert.Equal(("Stable", group.Epoch), (described.State, described.Members.Single().Epoch));
        Assert.Equal([0, 1], described.Members[0].Assignment.Topics.Single().Partitions);
        Assert.Equal(new(group.Name, "share", "Stable", "share"), await group.FindListedAsync("stable", "Share"));
        Assert.Null(await group.FindListedAsync("stable", "consumer"));
    }

    [Fact]
    public async Task NewTopicsAndPartitions_AreAssigned_FromTheirFirstRecords()
    {
        using var group = await RawShareGroup.OpenAsync(cluster);
        var topic = NewName();
        await group.UntilAssignedAsync(0, topic);
        var epoch = group.Epoch;

        for (var life = 0; life < 2; life++)
        {
            await cluster.Native.Admin.CreateTopicAsync(topic, 1, cancellationToken: Cancelled);
            await ProduceAsync(group, topic, 3);
            await group.UntilAssignedAsync(1);
            var grow = new CreatePartitionsRequest([new(topic, 2, null)], 60_000, false);
            await group.Client.AskAsync<CreatePartitionsResponse>(grow);
            await ProduceAsync(group, topic, 2, partition: 1);
            await group.UntilAssignedAsync(2);

            Assert.Equal([(0, 3), (0, 2)], await group.OffsetsAsync());
            await cluster.Native.Admin.DeleteTopicAsync(topic, cancellationToken: Cancelled);
        }

        Assert.Equal(epoch, group.Epoch);
    }

    [Fact]
    public async Task Offsets_AreChangedAndDeleted_OnlyWhileTheGroupIsEmpty()
    {
        var (topic, other) = (await cluster.CreateTopicAsync(), await cluster.CreateTopicAsync());
        using var group = await RawShareGroup.OpenAsync(cluster, $"équipe: {NewName()}");
        await ProduceAsync(group, topic, 5);
        await group.UntilAssignedAsync(2, topic, other);
        Assert.Equal(KafkaError.NonEmptyGroup, (await group.AlterAsync(topic, new SharePartitionStart(0, 1))).Error);
        Assert.Equal(KafkaError.NonEmptyGroup, (await group.DeleteOffsetsAsync(topic)).Error);
        Assert.Equal(KafkaError.NonEmptyGroup, await group.DeleteAsync());
        await group.LeaveAsync();

        var altered = await group.AlterAsync(topic, new(0, 1), new(7, 1));
        var deleted = await group.DeleteOffsetsAsync(other);

        Assert.Equal(
            [KafkaError.None, KafkaError.UnknownTopicOrPartition],
            altered.Topics[0].Partitions.Select(one => one.Error));
        Assert.Equal(new(other, Metadata.Topics[other].Id, KafkaError.None, null), deleted.Topics.Single());
        Assert.Equal([(1, 4)], await group.OffsetsAsync());
        Assert.Equal(KafkaError.UnknownTopicOrPartition, (await group.DeleteOffsetsAsync(other)).Topics[0].Error);
        Assert.Equal(KafkaError.None, await group.DeleteAsync());
        Assert.Empty(Metadata.Topics[topic].Subscriptions);
        Assert.Equal(KafkaError.GroupIdNotFound, (await group.DescribeAsync()).Error);
        Assert.Equal(KafkaError.GroupIdNotFound, (await group.DeleteOffsetsAsync(topic)).Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task EmptyShareGroup_KeepsItsIdFromOtherTypes_UntilItIsDeleted(bool hadMembers)
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        var (client, name) = (group.Client, group.Name);
        await (hadMembers ? group.UntilAssignedAsync(1, topic) : Task.CompletedTask);
        await group.LeaveAsync();
        await group.AlterAsync(topic, new SharePartitionStart(0, 0));
        var commit = new OffsetCommitRequest(name, -1, "", null, 0, [new(topic, [new(0, 5, -1, 0, null)])]);
        var join = new JoinGroupRequest(name, 60_000, 60_000, "", null, "consumer", [new("range", [])], null);
        var beat = new ConsumerGroupHeartbeatRequest(name, "a", 0, null, null, 60_000, [topic], null, null, []);

        Assert.Equal(KafkaError.InconsistentGroupProtocol, (await client.AskAsync<JoinGroupResponse>(join, 3)).Error);
        KafkaError[] errors =
        [
            (await client.AskAsync<ConsumerGroupHeartbeatResponse>(beat)).Error,
            (await client.AskAsync<OffsetCommitResponse>(commit)).Topics[0].Partitions[0].Error,
            (await client.AskAsync<OffsetDeleteResponse>(new OffsetDeleteRequest(name, []))).Error,
            (await client.AskAsync<DescribeGroupsResponse>(new DescribeGroupsRequest([name], false))).Groups[0].Error,
        ];
        Assert.All(errors, error => Assert.Equal(KafkaError.GroupIdNotFound, error));
        Assert.Equal("Empty", (await group.DescribeAsync()).State);
        Assert.NotNull(await group.FindListedAsync("empty", "share"));

        Assert.Equal(KafkaError.None, await group.DeleteAsync());
        var committed = await client.AskAsync<OffsetCommitResponse>(commit);
        Assert.Equal(KafkaError.None, committed.Topics[0].Partitions[0].Error);
        Assert.Equal(KafkaError.GroupIdNotFound, (await group.BeatAsync([topic])).Error);
        Assert.Equal(KafkaError.GroupIdNotFound, (await group.DescribeAsync()).Error);
        Assert.Equal(KafkaError.GroupIdNotFound, (await group.AlterAsync(topic)).Error);
        Assert.Empty(Metadata.Topics[topic].Subscriptions);
    }

    [Fact]
    public async Task BadHeartbeats_GetKafkasErrors()
    {
        using var group = await RawShareGroup.OpenAsync(cluster);
        var inMemory = NewName();
        await group.Client.AskAsync<CreateTopicsResponse>(
            new CreateTopicsRequest([new(inMemory, 1, 1, [], [new("durability", "memory")])], 60_000, false));

        Assert.Equal(KafkaError.InvalidRequest, (await group.BeatAsync()).Error);
        Assert.Equal(KafkaError.UnknownMemberId, (await group.BeatAsync(epoch: 3)).Error);
        await group.UntilAssignedAsync(0, NewName());
        Assert.Equal(KafkaError.FencedMemberEpoch, (await group.BeatAsync(epoch: group.Epoch + 1)).Error);
        var refused = await group.BeatAsync([inMemory]);
        Assert.Equal(KafkaError.InvalidRequest, refused.Error);
        Assert.Contains("durability=memory", refused.Message, StringComparison.Ordinal);

        using var librdkafka = new ShareConsumer(cluster.Config($"group.id={group.Name}"), inMemory);
        Exception? shown = null;
        await UntilAsync(() => (shown = Record.Exception(() => librdkafka.Poll(TimeSpan.FromSeconds(1)))) is not null);
        Assert.Contains("durability=memory", shown!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task NativeSubscriptionOfTheGroupsName_IsShared_AndOutlivesTheGroup()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        await cluster.Native.Admin.CreateSubscriptionAsync(group.Name, topic, cancellationToken: Cancelled);
        await ProduceAsync(group, topic, 2);

        await group.UntilAssignedAsync(1, topic);
        await group.LeaveAsync();

        Assert.Equal([(0, 2)], await group.OffsetsAsync());
        Assert.Equal(KafkaError.InvalidRequest, (await group.DeleteOffsetsAsync(topic)).Topics[0].Error);
        Assert.Equal(KafkaError.None, await group.DeleteAsync());
        Assert.Equal("", Metadata.Topics[topic].Subscriptions.Single().Settings.ShareGroup);
    }

    [Fact]
    public async Task DeletedDeadLetterTopic_CountsInTheLag_UntilAHeartbeatCreatesItAgain()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.UntilAssignedAsync(1, topic);
        await ProduceAsync(group, topic, 2);
        await cluster.Native.Admin.DeleteTopicAsync($"{group.Name}.dead", cancellationToken: Cancelled);
        using var member = new RawShareMember(cluster, group.Name, [topic]);
        await member.FetchAsync();
        await member.AcknowledgeAsync(0, 1, ClusterLog.Kafka.Shares.AcknowledgeType.Reject);
        Assert.Equal([(0, 2)], await group.OffsetsAsync());

        await UntilAsync(async () =>
        {
            await group.UntilAssignedAsync(1, topic);
            return await group.OffsetsAsync() is [(2, 0)];
        });

        Assert.Equal(2, (await cluster.ReadNativeAsync($"{group.Name}.dead")).Length);
    }

    [Fact]
    public async Task DeadLetterTopic_IsInternalAndMatchesNoRegex_EvenAfterTheGroupIsDeleted()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster, $"{topic}-worker");
        await cluster.Native.Admin.CreateTopicAsync($"{topic}.dead", 1, cancellationToken: Cancelled);
        await group.UntilAssignedAsync(1, topic);
        await group.LeaveAsync();
        await group.DeleteAsync();

        var page = await group.Client.AskAsync<DescribeTopicPartitionsResponse>(
            new DescribeTopicPartitionsRequest([new($"{group.Name}.dead"), new($"{topic}.dead")], 10, null));

        Assert.Equal([true, false], page.Topics.Select(one => one.IsInternal));
        var matches = new TopicRegexCache().Match($"{topic}.*", Metadata);
        Assert.Equal([topic, $"{topic}.dead"], matches.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task MovingAGroupsTopicToMemory_FailsWithTheGroupAndARemedy()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.UntilAssignedAsync(1, topic);
        Dictionary<string, string> memory = new() { ["durability"] = "memory" };

        var error = await Record.ExceptionAsync(() => cluster.Native.Admin.AlterTopicAsync(topic, memory, Cancelled));

        Assert.Contains($"Share group '{group.Name}'", error!.Message, StringComparison.Ordinal);
        Assert.Contains("--delete-offsets", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task MissingGroup_IsDeadInOldVersions_AndAnErrorInNewOnes()
    {
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.LeaveAsync();
        var request = new DescribeGroupsRequest([group.Name], false);

        var old = (await group.Client.AskAsync<DescribeGroupsResponse>(request, 5)).Groups[0];
        var current = (await group.Client.AskAsync<DescribeGroupsResponse>(request, 6)).Groups[0];

        Assert.Equal((KafkaError.None, "Dead"), (old.Error, old.State));
        Assert.Equal((KafkaError.GroupIdNotFound, "Dead"), (current.Error, current.State));
        Assert.Contains(group.Name, current.Message, StringComparison.Ordinal);
        Assert.Empty(await group.OffsetsAsync());
    }

    private static Task ProduceAsync(RawShareGroup group, string topic, int count, int partition = 0) =>
        UntilAsync(async () =>
        {
            var request = new ProduceRequest(null, -1, 60_000, [new(topic, [new(partition, RawClient.Batch(count))])]);
            var response = await group.Client.AskAsync<ProduceResponse>(request);
            return response.Topics[0].Partitions[0].Error == KafkaError.None;
        });
}
