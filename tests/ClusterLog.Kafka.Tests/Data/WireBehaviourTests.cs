using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class WireBehaviourTests(SingleBroker cluster) : IDisposable
{
    private readonly RawClient _client = cluster.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Produce_PipelinedRequestsOfManyShapes_AnswersEachBatchWithItsOwnResult()
    {
        var topic = await cluster.CreateTopicAsync();
        var good = RawClient.Batch();
        ProduceRequest.Partition[] kinds = [new(0, good), new(0, good), new(7, good), new(0, good.AsMemory(..9))];
        var random = new Random(1);
        long offset = 0;
        for (var round = 0; round < 20; round++)
        {
            var requests = Enumerable.Range(0, 30).Select(_ => NewRequest()).ToList();
            foreach (var request in requests)
            {
                await _client.SendAsync(request);
            }

            foreach (var request in requests)
            {
                var response = await _client.ReceiveAsync<ProduceResponse>();
                var expected = Array.ConvertAll(request.Topics, one => Array.ConvertAll(one.Partitions, Expect));
                var found = response.Topics.Select(one => Array.ConvertAll(
                    one.Partitions, result => (result.Index, result.BaseOffset, result.Error == KafkaError.None)));
                Assert.Equal(expected, found);
            }
        }

        (int, long, bool) Expect(ProduceRequest.Partition batch) =>
            batch == kinds[0] ? (0, offset++, true) : (batch.Index, -1, false);

        ProduceRequest NewRequest()
        {
            var topics = Enumerable.Range(0, random.Next(4))
                .Select(_ => new ProduceRequest.Topic(topic, random.GetItems(kinds, random.Next(6))));
            return new(null, -1, 60_000, [.. topics]);
        }
    }

    [Fact]
    public async Task ApiVersions_OfAnUnknownVersion_AnswersInVersion0()
    {
        await _client.WriteFrameAsync(RawClient.Encode(new ApiVersionsRequest("a", "1"), version: 99, id: 7));

        Assert.Equal("00000007" + "0023" + "00000001" + "001200000004", Convert.ToHexString(await _client.ReadFrameAsync()));
        var known = await _client.AskAsync<ApiVersionsResponse>(new ApiVersionsRequest("a", "1"));
        Assert.Contains(new ApiVersionsResponse.Entry(0, 0, 12), known.Apis);
    }

    [Fact]
    public async Task Responses_BehindALongPoll_KeepRequestOrder()
    {
        var topic = await cluster.CreateTopicAsync();
        await _client.SendAsync(RawClient.Fetch(topic, waitMs: 30_000), 12);
        await _client.SendAsync(RawClient.Produce(topic, RawClient.Batch()));
        await _client.SendAsync(new ListOffsetsRequest(-1, 0, [new(topic, [new(0, -1, -1)])]));
        using var other = cluster.Connect();
        await other.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(3)));

        Assert.Equal(3, (await _client.ReceiveAsync<FetchResponse>()).Topics[0].Partitions[0].LastStableOffset);
        Assert.Equal(3, (await _client.ReceiveAsync<ProduceResponse>()).Topics[0].Partitions[0].BaseOffset);
        Assert.Equal(4, (await _client.ReceiveAsync<ListOffsetsResponse>()).Topics[0].Partitions[0].Offset);
    }

    [Fact]
    public async Task Produce_WithoutAcksAndThenClosing_LosesNothing()
    {
        var topic = await cluster.CreateTopicAsync();
        for (var i = 0; i < 1000; i++)
        {
            await _client.SendAsync(RawClient.Produce(topic, RawClient.Batch(bytes: i), acks: 0));
        }

        _client.Dispose();

        await UntilAsync(async () => (await cluster.ReadNativeAsync(topic)).Length == 1000);
        Assert.Equal(Enumerable.Range(0, 1000), (await cluster.ReadNativeAsync(topic)).Select(record => record.Value!.Value.Length));
    }

    [Fact]
    public async Task Produce_WithoutAcksOverAQuota_LosesNothing()
    {
        await using var own = new SingleBroker();
        await own.InitializeAsync();
        var topic = await own.CreateTopicAsync();
        await own.Native.Admin.Security.SetQuotaAsync("*", new() { ProduceBytesPerSecond = 10_000 }, Cancelled);
        using (var client = own.Connect())
        {
            await client.SendAsync(RawClient.Produce(topic, RawClient.Batch(bytes: 15_000), acks: 0));
            await client.SendAsync(RawClient.Produce(topic, RawClient.Batch(), acks: 0));
        }

        await UntilAsync(async () => (await own.ReadNativeAsync(topic)).Length == 2);
        Assert.Empty(own.Faults);
    }

    [Fact]
    public async Task Connection_OverTheQuota_IsClosedUntilAnotherEnds()
    {
        await using var own = new SingleBroker();
        await own.InitializeAsync();
        var topic = await own.CreateTopicAsync();
        await own.Native.Admin.Security.SetQuotaAsync("*", new() { Connections = 2 }, Cancelled);

        // The native client has the other connection.
        using var first = own.Connect();
        await first.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch()));
        Assert.False(await IsServedAsync());
        first.Dispose();
        await UntilAsync(IsServedAsync);

        async Task<bool> IsServedAsync()
        {
            using var client = own.Connect();
            var asking = client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch()));
            return await Xunit.Record.ExceptionAsync(() => asking) is not IOException;
        }
    }

    [Fact]
    public async Task Fetch_ThatDecompressesBatches_KeepsThePartitionsLimit()
    {
        var topic = await cluster.CreateTopicAsync();
        using var producer = cluster.Producer("compression.type=zstd", "batch.num.messages=1");
        await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => producer.ProduceAsync(topic, new() { Value = new('x', 400_000) }, Cancelled)));

        var fetch = RawClient.Fetch(topic) with { MaxBytes = int.MaxValue };
        var response = await _client.AskAsync<FetchResponse>(fetch, 9);

        Assert.InRange(response.Topics[0].Partitions[0].Records.Length, 800_000, 1 << 20);
    }

    [Fact]
    public async Task Produce_Idempotent_StoresARetryOnceAndRejectsGapsAndOverlaps()
    {
        var topic = NewName();
        var id = (await _client.AskAsync<InitProducerIdResponse>(new InitProducerIdRequest(null, 0, -1, -1))).ProducerId;

        Assert.Equal((KafkaError.UnknownTopicOrPartition, -1), await SendAsync(0));
        await cluster.Native.Admin.CreateTopicAsync(topic, cancellationToken: Cancelled);
        Assert.Equal((KafkaError.UnknownTopicOrPartition, -1), await SendAsync(2));
        Assert.Equal((KafkaError.None, 0), await SendAsync(0));
        Assert.Equal((KafkaError.None, 0), await SendAsync(0));
        Assert.Equal((KafkaError.NotEnoughReplicas, -1), await SendAsync(1));
        Assert.Equal((KafkaError.OutOfOrderSequenceNumber, -1), await SendAsync(1));
        Assert.Equal((KafkaError.NotEnoughReplicas, -1), await SendAsync(3));
        Assert.Equal((KafkaError.OutOfOrderSequenceNumber, -1), await SendAsync(3));
        Assert.Equal((KafkaError.None, 2), await SendAsync(2));

        Task<(KafkaError, long)> SendAsync(int sequence) => ProduceAsync(RawClient.Produce(topic, RawClient.Batch(2, producer: id, sequence: sequence)));
    }

    [Fact]
    public async Task Produce_OfBadInput_FailsAndStoresNothing()
    {
        var (topic, batch) = (await cluster.CreateTopicAsync(), RawClient.Batch());

        Assert.Equal((KafkaError.InvalidRequiredAcks, -1), await ProduceAsync(RawClient.Produce(topic, batch, acks: 2)));
        Assert.Equal((KafkaError.CorruptMessage, -1), await ProduceAsync(RawClient.Produce(topic, [.. batch[..^1], 99])));
        Assert.Equal((KafkaError.InvalidRecord, -1), await ProduceAsync(RawClient.Produce(topic, [.. batch, .. batch])));
        Assert.Equal((KafkaError.MessageTooLarge, -1), await ProduceAsync(RawClient.Produce(topic, RawClient.Batch(bytes: 1 << 20))));
        await Assert.ThrowsAnyAsync<IOException>(() => _client.AskAsync<ProduceResponse>(RawClient.Produce(topic, batch), version: 2));
        Assert.Empty(await cluster.ReadNativeAsync(topic));
    }

    [Fact]
    public async Task Produce_WithoutAKeyToACompactedTopic_NamesTheRecord()
    {
        var topic = NewName();
        await _client.AskAsync<CreateTopicsResponse>(new CreateTopicsRequest([new(topic, 1, 1, [], [new("cleanup.policy", "compact")])], 60_000, false));

        var refused = (await _client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(3, keyless: 1)))).Topics[0].Partitions[0];

        Assert.Equal((KafkaError.InvalidRecord, 1), (refused.Error, Assert.Single(refused.RecordErrors).Index));
    }

    [Fact]
    public async Task Fetch_ChecksEpochsIdsAndOffsets_AndReturnsAnOversizedFirstBatch()
    {
        var topic = await cluster.CreateTopicAsync();
        await ProduceAsync(RawClient.Produce(topic, RawClient.Batch(3)));
        await ProduceAsync(RawClient.Produce(topic, RawClient.Batch(3)));
        var described = await _client.AskAsync<MetadataResponse>(new MetadataRequest([new(Guid.Empty, topic)], false, false, false));
        var epoch = described.Topics[0].Partitions[0].LeaderEpoch;

        Assert.Equal(RawClient.Batch(3).Length, (await FetchAsync(RawClient.Fetch(topic, epoch: epoch) with { MaxBytes = 1 })).Records.Length);
        Assert.Equal(KafkaError.FencedLeaderEpoch, (await FetchAsync(RawClient.Fetch(topic, epoch: epoch - 1))).Error);
        Assert.Equal(KafkaError.UnknownLeaderEpoch, (await FetchAsync(RawClient.Fetch(topic, epoch: epoch + 1))).Error);
        Assert.Equal(KafkaError.OffsetOutOfRange, (await FetchAsync(RawClient.Fetch(topic, offset: 7))).Error);
        Assert.Equal(KafkaError.UnknownTopicId, (await FetchAsync(RawClient.Fetch(topic), 13)).Error);

        async Task<FetchResponse.Partition> FetchAsync(FetchRequest request, short version = 12) =>
            (await _client.AskAsync<FetchResponse>(request, version)).Topics[0].Partitions[0];
    }

    [Fact]
    public async Task Fetch_BeyondTheEndOfALeaderWithoutAMajority_IsNotOutOfRange()
    {
        await using var own = new KafkaCluster { Size = 2, KeepsLeaders = false };
        await own.InitializeAsync();
        var (topic, leader) = (await own.CreateTopicAsync(), 1);
        await UntilAsync(async () => await FetchAsync(leader = 3 - leader) == KafkaError.OffsetOutOfRange);

        await own.KillAsync(3 - leader);

        Assert.Equal(KafkaError.NotLeaderOrFollower, await FetchAsync(leader));

        async Task<KafkaError> FetchAsync(int broker)
        {
            using var client = own.Connect(broker);
            return (await client.AskAsync<FetchResponse>(RawClient.Fetch(topic, offset: 5), 12)).Topics[0].Partitions[0].Error;
        }
    }

    [Fact]
    public async Task ListOffsets_AfterDeleteRecords_FindsEndsAndTimes()
    {
        var topic = await cluster.CreateTopicAsync();
        await ProduceAsync(RawClient.Produce(topic, RawClient.Batch(5)));
        await ProduceAsync(RawClient.Produce(topic, RawClient.Batch(2)));
        long[] queries = [-2, -1, -3, 1002, 9999];

        var deleted = await _client.AskAsync<DeleteRecordsResponse>(new DeleteRecordsRequest([new(topic, [new(0, 1), new(0, 8)])], 60_000));
        var listed = await _client.AskAsync<ListOffsetsResponse>(
            new ListOffsetsRequest(-1, 0, [new(topic, Array.ConvertAll(queries, time => new ListOffsetsRequest.Partition(0, -1, time)))]));

        Assert.Equal([new(0, 1, KafkaError.None), new(0, -1, KafkaError.OffsetOutOfRange)], deleted.Topics[0].Partitions);
        Assert.Equal([1, 7, 4, 2, -1], listed.Topics[0].Partitions.Select(partition => partition.Offset));
    }

    private async Task<(KafkaError, long)> ProduceAsync(ProduceRequest request)
    {
        var partition = (await _client.AskAsync<ProduceResponse>(request)).Topics[0].Partitions[0];
        return (partition.Error, partition.BaseOffset);
    }
}
