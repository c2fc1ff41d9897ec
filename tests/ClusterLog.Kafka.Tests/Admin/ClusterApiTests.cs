using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Tests.Admin;

public sealed class ClusterApiTests(SingleBroker cluster) : IDisposable
{
    private readonly RawClient _client = cluster.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Metadata_OfMissingTopics_HasKafkasSentinels()
    {
        var id = Guid.NewGuid();
        var request = new MetadataRequest([new(Guid.Empty, NewName()), new(id, "")], false, false, true);

        var topics = (await _client.AskAsync<MetadataResponse>(request)).Topics;

        // Bits 3 to 8, 10 and 11: every operation on a topic.
        Assert.Equal((KafkaError.UnknownTopicOrPartition, 3576), (topics[0].Error, topics[0].Operations));
        Assert.Equal(
            (KafkaError.UnknownTopicId, null, id, int.MinValue),
            (topics[1].Error, topics[1].Name, topics[1].Id, topics[1].Operations));
    }

    [Fact]
    public async Task TopicRequests_ThatNameATopicTwice_GetOneErrorAndChangeNothing()
    {
        var name = await cluster.CreateTopicAsync();
        var id = cluster.Hosts[0].Metadata.Snapshot.Topics[name].Id;
        var twin = new CreateTopicsRequest.Topic(NewName(), 1, 1, [], []);

        var created = await _client.AskAsync<CreateTopicsResponse>(new CreateTopicsRequest([twin, twin], 0, false));
        var grown = await _client.AskAsync<CreatePartitionsResponse>(
            new CreatePartitionsRequest([new(name, 2, null), new(name, 3, null)], 0, false));
        var refused = await _client.AskAsync<DeleteTopicsResponse>(new DeleteTopicsRequest([], [name, name], 0), 5);
        var deleted = await _client.AskAsync<DeleteTopicsResponse>(new DeleteTopicsRequest([new(null, id)], [], 0));

        Assert.All(
            [created.Topics.Single().Error, grown.Topics.Single().Error, refused.Topics.Single().Error],
            error => Assert.Equal(KafkaError.InvalidRequest, error));
        Assert.Equal(new(name, id, KafkaError.None, null), deleted.Topics.Single());
    }

    [Theory]
    [InlineData(1, "a0 | a1 | a2 b | c0 | c1")]
    [InlineData(3, "a0 a1 a2 b | c0 c1")]
    [InlineData(4, "a0 a1 a2 b c0 | c1")]
    public async Task TopicPages_FollowTheCursor(int limit, string expected)
    {
        var prefix = NewName();
        await _client.AskAsync<CreateTopicsResponse>(
            new CreateTopicsRequest([new(prefix + "a", 3, 1, [], []), new(prefix + "c", 2, 1, [], [])], 60_000, false));
        var request = new DescribeTopicPartitionsRequest([.. "cba".Select(last => Named(prefix + last))], limit, null);
        var pages = new List<string>();
        do
        {
            var page = await _client.AskAsync<DescribeTopicPartitionsResponse>(request);
            pages.Add(string.Join(' ', page.Topics.SelectMany(topic =>
                topic.Partitions.Select(one => $"{topic.Name![^1]}{one.Index}").DefaultIfEmpty($"{topic.Name![^1]}"))));
            request = request with { Cursor = page.Next };
        }
        while (request.Cursor is not null);

        Assert.Equal(expected, string.Join(" | ", pages));

        static DescribeTopicPartitionsRequest.Topic Named(string name) => new(name);
    }

    [Fact]
    public async Task LogDirs_ShowSizes_AndAReplicaStaysInItsDirectory()
    {
        var topic = await cluster.CreateTopicAsync(partitions: 2);
        await _client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(bytes: 50_000)));

        var described = await _client.AskAsync<DescribeLogDirsResponse>(new DescribeLogDirsRequest([new(topic, [0])]));
        var directory = Assert.Single(described.Directories);
        var altered = await _client.AskAsync<AlterReplicaLogDirsResponse>(new AlterReplicaLogDirsRequest(
            [new(directory.Path, [new(topic, [0, 7])]), new("/elsewhere", [new(topic, [1])])]));

        Assert.InRange(directory.Topics.Single().Partitions.Single().Bytes, 50_000, 60_000);
        Assert.InRange(directory.UsableBytes, 1, directory.TotalBytes);
        Assert.Equal(
            [KafkaError.None, KafkaError.ReplicaNotAvailable, KafkaError.LogDirNotFound],
            altered.Topics.Single().Partitions.Select(one => one.Error));
    }

    [Fact]
    public async Task FeaturesAndEndpoints_AreOnlyThoseThatExist()
    {
        await cluster.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.KafkaTools, Cancelled);

        var versions = await _client.AskAsync<ApiVersionsResponse>(new ApiVersionsRequest("a", "1"));
        var controllers = await _client.AskAsync<DescribeClusterResponse>(
            new DescribeClusterRequest(false, EndpointType.Controllers));

        Assert.Equal(
            ["metadata.version", "group.version", "share.version", "transaction.version"],
            versions.Finalized!.Select(one => one.Name));
        Assert.Equal(KafkaError.MismatchedEndpointType, controllers.Error);
    }

    [Fact]
    public async Task Election_ThroughLibrdkafka_IsNotNeededForThePreferredLeader()
    {
        using var admin = cluster.Admin();
        var topic = await cluster.CreateTopicAsync();

        var error = await Assert.ThrowsAsync<Confluent.Kafka.Admin.ElectLeadersException>(() =>
            Confluent.Kafka.IAdminClientExtensions.ElectLeadersAsync(admin, default, [new(topic, 0)]));

        Assert.Equal((int)KafkaError.ElectionNotNeeded, (int)error.Results.TopicPartitions[0].Error.Code);
    }

    [Fact]
    public async Task Quotas_OfAUser_AreNative_AndTheOthersAreStored()
    {
        EntityPart[] user = [new("user", NewName())];
        EntityPart[] clients = [user[0], new("client-id", null)];
        await AlterAsync(user, new("producer_byte_rate", 1024, false), new("request_percentage", 12.5, false));
        await AlterAsync(clients, new AlterClientQuotasRequest.Change("consumer_byte_rate", 5, false));

        var native = await cluster.Native.Admin.Security.ListQuotasAsync(Cancelled);
        Assert.Equal(new Quota(1024), native.Single(one => one.Key == user[0].Name).Value);
        Assert.Equal(["producer_byte_rate=1024", "request_percentage=12.5"], await DescribeAsync(isStrict: true));

        await AlterAsync(user, new("producer_byte_rate", 0, true), new("request_percentage", 0, true));
        Assert.Equal(["consumer_byte_rate=5"], await DescribeAsync(isStrict: false));

        async Task<IEnumerable<string>> DescribeAsync(bool isStrict)
        {
            var request = new DescribeClientQuotasRequest([new("user", EntityMatch.Exact, user[0].Name)], isStrict);
            var response = await _client.AskAsync<DescribeClientQuotasResponse>(request);
            return response.Entries!.Single().Limits
                .Select(one => FormattableString.Invariant($"{one.Key}={one.Value}"));
        }
    }

    [Theory]
    [InlineData("ip", "connection_creation_rate", 5)]
    [InlineData("user", "producer_byte_rate", 0)]
    [InlineData("user", "producer_byte_rate", 1.5)]
    [InlineData("user", "request_percentage", double.NaN)]
    [InlineData("user", "unknown", 1)]
    public async Task Quota_ThatIsInvalidOrUnsupported_IsRefusedByName(string type, string key, double value)
    {
        var result = await AlterAsync([new(type, NewName())], new AlterClientQuotasRequest.Change(key, value, false));

        Assert.Equal(KafkaError.InvalidRequest, result.Error);
        Assert.Contains(key, result.Message, StringComparison.Ordinal);
    }

    private async Task<AlterClientQuotasResponse.Entry> AlterAsync(
        EntityPart[] entity, params AlterClientQuotasRequest.Change[] changes)
    {
        var request = new AlterClientQuotasRequest([new(entity, changes)], false);
        return (await _client.AskAsync<AlterClientQuotasResponse>(request)).Entries.Single();
    }
}
