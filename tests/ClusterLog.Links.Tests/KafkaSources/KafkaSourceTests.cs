using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Tests;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Shares;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.KafkaSources;

public sealed class KafkaSourceTests(TwoSites sites)
{
    [Fact]
    public async Task Source_ReadsTopicsRecordsAndOffsetsFromOurListener()
    {
        var topic = await sites.Source.CreateTopicAsync();
        await sites.Source.Native.Admin.AlterTopicAsync(
            topic, new Dictionary<string, string> { ["retention.time"] = "1h" }, Cancelled);
        using var client = sites.Source.Connect();
        var batch = new TestBatch(0, 1, 2) { Codec = CompressionType.Zstd, Value = new byte[100] }.Encode();
        var produce = RawClient.Produce(topic, batch);
        await UntilAsync(async () =>
            (await client.AskAsync<ProduceResponse>(produce)).Topics[0].Partitions[0].Error == 0);

        await CommitAsync(client, topic, offset: 2);
        await using var source = Open(sites.Target, topic);
        var findings = new List<LinkFinding>();

        var cluster = await source.DescribeAsync(Cancelled);
        var route = (await source.LocateAsync([topic], Cancelled)).Topics[topic];
        await using var reader = source.OpenReader(route.Leaders[0]);
        SourcePosition start = new(new(topic, 0), route.TopicId, 0, -1);
        using var fetch = await reader.FetchAsync([start], 1 << 20, TimeSpan.Zero, Cancelled);
        var offsets = await source.ReadOffsetsAsync(new HashSet<string> { topic }, findings, Cancelled);

        Assert.False(cluster.IsSelf);
        Assert.Empty(cluster.Findings.Concat(findings));
        Assert.Equal(3_600_000, Assert.Single(cluster.Topics).Config!.RetentionMs);
        Assert.Equal([0, 1, 2], TestBatch.OffsetsOf(fetch.Partitions[0]));
        Assert.True(RecordBatchHeader.TryRead(fetch.Partitions[0].Batches[0].FirstSpan, out var header));
        Assert.Equal(BatchAttributes.Kafka.With(CompressionType.Zstd), header.Attributes);
        Assert.Equal([new(topic, topic, 0, 2, "note")], offsets);

        await client.AskAsync<DeleteRecordsResponse>(new DeleteRecordsRequest([new(topic, [new(0, 2)])], 60_000));
        using var late = await reader.FetchAsync([start], 1 << 20, TimeSpan.Zero, Cancelled);
        Assert.Equal((FetchOutcome.OutOfRange, new(2, 3, 3)), (late.Partitions[0].Outcome, late.Partitions[0].Range));
        await source.InspectAsync(cluster, findings, Cancelled);
        Assert.Contains(findings, finding => finding.Message.Contains("must restart", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Fetch_AbortedRecordsOfOurListener_AreNoCompactedGap()
    {
        var topic = await sites.Source.CreateTopicAsync();
        await using var producer = sites.Source.Native.CreateTransactionalProducer(topic);
        await using var transaction = await producer.BeginTransactionAsync(Cancelled);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async _ =>
            await transaction.ProduceAsync(new(topic, "aborted"u8.ToArray()), Cancelled)));
        await transaction.AbortAsync(Cancelled);
        await using var source = Open(sites.Target, topic);
        var route = (await source.LocateAsync([topic], Cancelled)).Topics[topic];
        await using var reader = source.OpenReader(route.Leaders[0]);

        await UntilAsync(async () =>
        {
            SourcePosition start = new(new(topic, 0), route.TopicId, 0, -1);
            using var fetch = await reader.FetchAsync([start], 1 << 20, TimeSpan.Zero, Cancelled);
            Assert.True(fetch.Partitions[0] is { Batches: [], HasCompactedGap: false });
            return fetch.Partitions[0].NextOffset == 4;
        });
    }

    [Fact]
    public async Task Describe_OfTheOwnCluster_SaysSo()
    {
        await using var source = Open(sites.Source, NewName());

        Assert.True((await source.DescribeAsync(Cancelled)).IsSelf);
    }

    [Fact]
    public async Task Describe_LeavesOutInternalTopicsUnlessTheyAreNamed()
    {
        await using var broker = new ScriptedBroker();
        string[] names = ["a", "__consumer_offsets", "_schemas", "_confluent-x", "__amazon_msk_canary", "b c"];
        var topics = names.Select(name =>
            new MetadataResponse.Topic(0, name, default, false, [new(0, 0, 1, 0, [], [], [])], 0));
        var denied = new MetadataResponse.Topic(KafkaError.TopicAuthorizationFailed, "x", default, false, [], 0);
        broker.On<MetadataRequest>(request => new MetadataResponse(
            0,
            [new(1, "127.0.0.1", broker.Port, null)],
            "",
            1,
            request.Topics is null ? [.. topics] : [denied],
            0));
        broker.On<DescribeConfigsRequest>(_ => new DescribeConfigsResponse(0, []));
        await using var source = broker.Open(sites.Target, link => link with { Topics = ["*", "_schemas", "x"] });

        var cluster = await source.DescribeAsync(Cancelled);

        Assert.Equal([("_schemas", null), ("a", (TopicConfig?)null)], cluster.Topics.Select(t => (t.Name, t.Config)));
        var errors = cluster.Findings.Where(finding => finding.Severity == FindingSeverity.Error);
        Assert.Equal(["b c", "x"], errors.Select(finding => finding.Name));
    }

    [Fact]
    public async Task ReadOffsets_WithoutACoordinator_FailsInsteadOfReturningNone()
    {
        await using var broker = new ScriptedBroker();
        var error = KafkaError.UnstableOffsetCommit;
        broker.On<ListGroupsRequest>(_ =>
            new ListGroupsResponse(0, 0, [new("g", "consumer", "", ""), new("s", "share", "", "")]));
        broker.On<FindCoordinatorRequest>(
            _ => new FindCoordinatorResponse(0, 0, null, 1, "127.0.0.1", broker.Port, []), versionMax: 3);
        broker.On<OffsetFetchRequest>(
            request => error == KafkaError.UnstableOffsetCommit
                ? new OffsetFetchResponse(0, [new("t", [new(0, 4, 0, null, request.RequireStable ? error : 0)])], 0, [])
                : new OffsetFetchResponse(0, [], error, []),
            versionMax: 7);
        await using var source = broker.Open(sites.Target);
        var (findings, topics) = (new List<LinkFinding>(), new HashSet<string> { "t" });

        Assert.Equal([new("g", "t", 0, 4, "")], await source.ReadOffsetsAsync(topics, findings, Cancelled));
        Assert.Empty(findings);

        error = KafkaError.NotCoordinator;
        broker.On<ListGroupsRequest>(_ => new ListGroupsResponse(0, 0, []));
        await Assert.ThrowsAsync<SourceException>(() => source.ReadOffsetsAsync(topics, findings, Cancelled));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(7L)]
    public async Task ReadRanges_WhileAProducerWrites_ShowsOnlyARealTransaction(long? openFrom)
    {
        await using var broker = new ScriptedBroker();
        long end = 100;
        broker.On<ListOffsetsRequest>(request =>
        {
            var (_, isolation, topics, _) = request;
            var (_, _, timestamp) = topics[0].Partitions[0];
            end++;
            var latest = isolation == 1 ? openFrom ?? end : end;
            return new ListOffsetsResponse(0, [new("t", [new(0, 0, -1, timestamp == -2 ? 0 : latest, 5)])]);
        });
        await using var source = broker.Open(sites.Target);

        var range = Assert.Single(await source.ReadRangesAsync([new("t", 0)], Cancelled)).Value;

        Assert.Equal(openFrom ?? range.End, range.Stable);
    }

    [Fact]
    public async Task ReadShareProgress_TellsMissingStartsFromDenialsAndFailures()
    {
        await using var broker = new ScriptedBroker();
        var id = Guid.NewGuid();
        var error = KafkaError.GroupAuthorizationFailed;
        broker.On<ListGroupsRequest>(_ =>
            new ListGroupsResponse(0, 0, [new("a", "share", "Empty", "share"), new("b", "share", "Empty", "share")]));
        SharePartitionOffset[] partitions = [new(0, 30, 0, -1, 0, null), new(1, -1, 0, -1, 0, null)];
        ShareTopicOffsets[] topics = [new("t", id, partitions), new("recreated", id, partitions)];
        broker.On<DescribeShareGroupOffsetsRequest>(
            _ => new DescribeShareGroupOffsetsResponse(0, [new("a", topics, 0, null), new("b", [], error, null)]), 0);
        await using var source = broker.Open(sites.Target);
        List<LinkFinding> findings = [];
        Dictionary<string, Guid> ids = new() { ["t"] = id, ["recreated"] = Guid.NewGuid() };
        var reader = new ShareProgressReader(ids, findings);

        await reader.ReadAsync(source.Brokers, Cancelled);

        Assert.Equal(new Dictionary<int, long> { [0] = 30 }, Assert.Single(reader.Starts).Value);
        Assert.Equal("b", Assert.Single(findings).Name);
        error = KafkaError.CoordinatorLoadInProgress;
        var failure = await Assert.ThrowsAsync<SourceException>(() => reader.ReadAsync(source.Brokers, Cancelled));
        Assert.Contains("coordinator load in progress", failure.Message, StringComparison.Ordinal);
    }

    private static Task CommitAsync(RawClient client, string topic, long offset) => UntilAsync(async () =>
    {
        await client.AskAsync<FindCoordinatorResponse>(new FindCoordinatorRequest("", 0, [topic]));
        var commit = new OffsetCommitRequest(topic, -1, "", null, -1, [new(topic, [new(0, offset, -1, -1, "note")])]);
        return (await client.AskAsync<OffsetCommitResponse>(commit)).Topics[0].Partitions[0].Error == KafkaError.None;
    });

    private KafkaSource Open(Site target, string prefix) =>
        new(new(sites.Source.LinkTo(LinkProtocol.Kafka, prefix), new(), target.Services[1]));
}
