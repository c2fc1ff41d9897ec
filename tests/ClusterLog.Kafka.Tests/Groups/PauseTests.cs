using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka.Admin;
using ConfigEntry = Confluent.Kafka.Admin.ConfigEntry;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>Pausing groups of every protocol. A group and its topic have the same name.</summary>
public sealed class PauseTests(KafkaCluster cluster, SingleBroker single)
{
    private Client.Admin Admin => cluster.Native.Admin;

    [Fact]
    [Trait("Category", "Sweep")]
    public Task Pause_OfKafkaConsumers_StopsThemAndResumesAtTheResetOffsets() => Task.WhenAll(
        PauseConsumersAsync("range", "range"),
        PauseConsumersAsync("cooperative-sticky", "cooperative-sticky"),
        PauseConsumersAsync("consumer", "consumer"),
        PauseConsumersAsync("cooperative-sticky", "consumer"));

    [Fact]
    public async Task Pause_OfANativeConsumerThatStartsAtTheEnd_LosesNothingInAnEmptyPartition()
    {
        var (name, values) = (await cluster.CreateTopicAsync(2), new ConcurrentQueue<string>());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await using var consumer = cluster.Native.JoinGroup(
            new() { Group = name, Topics = [name], WhenNotCommitted = OffsetResetPolicy.Latest });
        var consuming = consumer.ConsumeAsync(Collect, null, stop.Token);
        await UntilAsync(() => consumer.Assignment.Count == 2);

        Assert.True(await Admin.PauseGroupAsync(name, Cancelled));
        await ProduceAsync(name, "a");

        Assert.Empty(consumer.Assignment);
        Assert.True((await Admin.ListGroupsAsync(Cancelled)).Single(one => one.Name == name).IsPaused);
        await Admin.ResumeGroupAsync(name, Cancelled);
        await UntilAsync(() => values.Count == 2);
        Assert.Equal(["a0", "a1"], values.Order());
        await stop.CancelAsync();
        await consuming.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Task Collect(ConsumedRecord record, CancellationToken token)
        {
            values.Enqueue(Encoding.UTF8.GetString(record.Value!.Value.Span));
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task GroupConfig_SentToAnyBroker_PausesAndResumes()
    {
        var name = await cluster.CreateTopicAsync();
        await Admin.ResetGroupAsync(name, new() { Topic = name, Create = true, To = StartPosition.Latest }, Cancelled);
        await cluster.SettleAsync();
        using var admin = cluster.Admin();
        var resource = new ConfigResource { Type = ResourceType.Group, Name = name };

        foreach (var (broker, isPaused) in new[] { (1, true), (2, false), (3, true) })
        {
            Assert.Equal(KafkaError.None, await SetAsync(broker, name, $"{isPaused}"));
            Assert.Equal(isPaused, (await Admin.DescribeGroupAsync(name, Cancelled)).IsPaused);
        }

        Assert.Equal(KafkaError.InvalidConfig, await SetAsync(1, name, "soon"));
        Assert.Equal(KafkaError.GroupIdNotFound, await SetAsync(1, NewName(), "true"));
        Assert.Equal(KafkaError.GroupIdNotFound, await SetAsync(1, NewName(), "true", validateOnly: true));
        Assert.Equal(KafkaError.None, await SetAsync(1, name, "false", validateOnly: true));
        Assert.Equal("true", (await admin.DescribeConfigsAsync([resource])).Single().Entries["paused"].Value);
        var deletion = new ConfigEntry { Name = "paused", IncrementalOperation = AlterConfigOpType.Delete };
        await admin.IncrementalAlterConfigsAsync(new() { [resource] = [deletion] });
        Assert.False((await Admin.DescribeGroupAsync(name, Cancelled)).IsPaused);
    }

    [Fact]
    public async Task Pause_OfAShareGroup_PausesItsSubscription()
    {
        var topic = await single.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(single);
        await group.UntilAssignedAsync(1, topic);
        using var member = new RawShareMember(single, group.Name, [topic]);
        await using var producer = single.Native.CreateProducer();

        await single.Native.Admin.PauseGroupAsync(group.Name, Cancelled);
        await producer.ProduceAsync(new(topic, "a"u8.ToArray()), Cancelled);

        Assert.Equal("", await member.FetchReadyAsync());
        Assert.True((await single.Native.Admin.DescribeGroupAsync(group.Name, Cancelled)).IsPaused);
        await single.Native.Admin.ResumeGroupAsync(group.Name, Cancelled);
        Assert.Equal("0:1", await member.FetchAsync());
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData("consumer", "stream")]
    [InlineData("connect", "sessioned")]
    public async Task Pause_OfMembersWithTheirOwnFormat_IsRefusedAndKeepsNewOnesWaiting(string type, string protocol)
    {
        var (name, admin) = (await single.CreateTopicAsync(), single.Native.Admin);
        await admin.ResetGroupAsync(name, new() { Topic = name, Create = true, To = StartPosition.Latest }, Cancelled);
        using var client = single.Connect();
        byte[] withUserData = [0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 7];
        var join = new JoinGroupRequest(name, 60_000, 60_000, "", "static", type, [new(protocol, withUserData)], null);

        await admin.PauseGroupAsync(name, Cancelled);
        Assert.Equal(KafkaError.CoordinatorNotAvailable, (await client.AskAsync<JoinGroupResponse>(join)).Error);
        await admin.ResumeGroupAsync(name, Cancelled);
        var joining = client.AskAsync<JoinGroupResponse>(join);
        await UntilAsync(async () => (await admin.DescribeGroupAsync(name, Cancelled)).Members.Count == 1);

        var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => admin.PauseGroupAsync(name, Cancelled));
        Assert.Contains("Kafka Streams", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(KafkaError.None, (await joining).Error);
    }

    private async Task PauseConsumersAsync(string first, string second)
    {
        var name = await cluster.CreateTopicAsync(2);
        await using var one = new PollingConsumer(cluster, name, name, first, "group.instance.id=static");
        await using var other = new PollingConsumer(cluster, name, name, second);
        await UntilAsync(() => one.Assignment.Count == 1 && other.Assignment.Count == 1);
        await ProduceAsync(name, "a");
        await UntilAsync(() => Values().Length == 2);
        var members = (await Admin.DescribeGroupAsync(name, Cancelled)).Members.Select(member => member.MemberId);

        Assert.True(await Admin.PauseGroupAsync(name, Cancelled));
        await ProduceAsync(name, "b");
        await UntilAsync(() => one.Assignment.Count + other.Assignment.Count == 0);
        var paused = await Admin.DescribeGroupAsync(name, Cancelled);
        Assert.Equal(members, paused.Members.Select(member => member.MemberId));
        Assert.All(paused.Partitions, partition => Assert.Equal(1, partition.Lag));
        Assert.Equal(["a0", "a1"], Values());

        await Admin.ResetGroupAsync(name, new() { Topic = name, Partitions = [0], ShiftBy = -1 }, Cancelled);
        await Admin.ResumeGroupAsync(name, Cancelled);
        await UntilAsync(() => Values().Contains("b0") && Values().Contains("b1"));
        Assert.Equal(["a0", "a0", "a1", "b0", "b1"], Values());

        string[] Values() => [.. one.Values.Concat(other.Values).OfType<string>().Order(StringComparer.Ordinal)];
    }

    private async Task ProduceAsync(string topic, string prefix)
    {
        await using var producer = cluster.Native.CreateProducer();
        foreach (var partition in new[] { 0, 1 })
        {
            var value = Encoding.UTF8.GetBytes($"{prefix}{partition}");
            await producer.ProduceAsync(new(topic, value) { Partition = partition }, Cancelled);
        }
    }

    private async Task<KafkaError> SetAsync(int broker, string group, string value, bool validateOnly = false)
    {
        using var client = cluster.Connect(broker);
        var response = await client.AskAsync<AlterConfigsResponse>(
            new AlterConfigsRequest([new(ConfigResourceType.Group, group, [new("paused", value)])], validateOnly));
        return response.Resources[0].Error;
    }
}
