using ClusterLog.Broker.State.Groups;
using ClusterLog.Client;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Tests.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Topics of Kafka Streams and Kafka's other tools get partitions only by force.</summary>
public sealed class StreamsObstacleTests(GrowingCluster cluster) : IClassFixture<GrowingCluster>
{
    private Client.Admin Admin => cluster.Native.Admin;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Input_OfARunningApplication_GrowsOnlyByForceOrAsInKafka()
    {
        var (input, other, application) = (await cluster.CreateAsync(), await cluster.CreateAsync(), NewName());
        await Task.WhenAll(JoinAsync(application, input, "stream"), JoinAsync(NewName(), other, "range"));

        await AssertRefusedAsync(input, $"application '{application}'");
        await cluster.GrowAsync(other, 2);
        await Admin.ForceGrowTopicAsync(input, 2, cancellationToken: Cancelled);
        using var admin = cluster.Admin();
        await admin.CreatePartitionsAsync([new() { Topic = input, IncreaseTo = 4 }]);

        await Admin.AlterTopicAsync(input, new Dictionary<string, string> { ["ordered.growth"] = "true" }, Cancelled);
        await cluster.SettleAsync();
        var refused = await Assert.ThrowsAsync<CreatePartitionsException>(() =>
            admin.CreatePartitionsAsync([new() { Topic = input, IncreaseTo = 8 }], new() { ValidateOnly = true }));
        Assert.Contains(application, refused.Results[0].Error.Reason);
    }

    [Theory]
    [InlineData("changelog")]
    [InlineData("repartition")]
    public async Task Topics_OfAStoppedApplication_AreRefused(string suffix)
    {
        var (input, application) = (await cluster.CreateAsync(), NewName());
        var state = $"{application}-counts-{suffix}";
        await Admin.CreateTopicAsync(state, partitions: 1, cancellationToken: Cancelled);
        await cluster.SettleAsync();
        await AssertRefusedAsync(state, "a Kafka Streams application");

        await CommitAsync(Admin, application, input);

        await AssertRefusedAsync(input, $"application '{application}'");
        await AssertRefusedAsync(state, $"application '{application}'");
        await Admin.ForceResizeTopicAsync(state, 2, cancellationToken: Cancelled);
    }

    [Fact]
    public async Task Topic_OfAnOrdinaryGroupWithASimilarName_Grows()
    {
        var group = NewName();
        await Admin.CreateTopicAsync($"{group}-changelog", partitions: 1, cancellationToken: Cancelled);
        await Admin.CreateTopicAsync($"{group}2-counts-changelog", partitions: 1, cancellationToken: Cancelled);
        await cluster.SettleAsync();
        await CommitAsync(Admin, group, $"{group}-changelog");

        await cluster.GrowAsync($"{group}-changelog", 2);

        Assert.Equal(2, (await Admin.DescribeTopicAsync($"{group}-changelog", Cancelled)).Partitions.Count);
    }

    [Theory]
    [InlineData("_schemas")]
    [InlineData("connect-configs")]
    public async Task Topic_OfAKafkaTool_IsRefused(string name)
    {
        await Admin.CreateTopicAsync(name, partitions: 1, cancellationToken: Cancelled);
        await cluster.SettleAsync();

        await AssertRefusedAsync(name, "Schema Registry or Kafka Connect");
    }

    [Fact]
    public async Task Refusal_ForAUserWhoMayNotDescribeTheGroup_HidesItsName()
    {
        await using var secure = new SecureBroker();
        await secure.InitializeAsync();
        var (input, application) = (await secure.CreateUserAsync(), NewName());
        await secure.Native.Admin.CreateTopicAsync($"{application}-a-changelog", 1, cancellationToken: Cancelled);
        await CommitAsync(secure.Native.Admin, application, input);
        await secure.Native.Admin.AlterTopicAsync(
            input, new Dictionary<string, string> { ["ordered.growth"] = "true" }, Cancelled);
        using var admin = secure.Admin(secure.Login(input));

        var refused = await Assert.ThrowsAsync<CreatePartitionsException>(
            () => admin.CreatePartitionsAsync([new() { Topic = input, IncreaseTo = 2 }]));

        Assert.Contains("a Kafka Streams application", refused.Results[0].Error.Reason);
        Assert.DoesNotContain(application, refused.Results[0].Error.Reason);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Growth_WhileACoordinatorIsAway_IsRefusedAsRetriable()
    {
        await using var own = new GrowingCluster();
        await own.InitializeAsync();
        var name = await own.CreateAsync("ordered.growth=true");
        await CommitAsync(own.Native.Admin, NewName(), name);
        await own.SettleAsync();
        using var client = own.Connect(1);

        await Task.WhenAll(own.KillAsync(2), own.KillAsync(3));

        var request = new Kafka.Admin.CreatePartitionsRequest([new(name, 2, null)], 60_000, ValidateOnly: true);
        await UntilAsync(async () =>
        {
            var result = (await client.AskAsync<Kafka.Admin.CreatePartitionsResponse>(request)).Topics[0];
            return result.Message?.Contains("a group coordinator did not say", StringComparison.Ordinal) == true;
        });
    }

    private static async Task CommitAsync(Client.Admin admin, string group, string topic) =>
        await admin.ResetGroupAsync(
            group, new() { Topic = topic, Create = true, To = StartPosition.Latest }, Cancelled);

    private async Task AssertRefusedAsync(string topic, string reason)
    {
        Func<Task>[] ways =
        [
            () => Admin.GrowTopicAsync(topic, 2, cancellationToken: Cancelled),
            () => Admin.ResizeTopicAsync(topic, 3, cancellationToken: Cancelled),
        ];
        foreach (var way in ways)
        {
            var refused = await Assert.ThrowsAsync<ClusterLogException>(way);
            Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
            Assert.Contains(reason, refused.Message);
        }
    }

    private Task JoinAsync(string group, string topic, string assignor) => UntilAsync(async () =>
    {
        using var finder = cluster.Connect();
        var found = await finder.AskAsync<FindCoordinatorResponse>(new FindCoordinatorRequest("", 0, [group]));
        using var member = cluster.Connect(Math.Max(1, found.Coordinators[0].NodeId));
        var subscription = ConsumerProtocol.Write(Subscription.Of([topic], ""));
        var request = new JoinGroupRequest(
            group, 120_000, 120_000, "", null, "consumer", [new(assignor, subscription)], null);

        // Version 3 needs no second request for a member id.
        return (await member.AskAsync<JoinGroupResponse>(request, 3)).Error == KafkaError.None;
    });
}
