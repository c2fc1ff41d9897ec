using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class TimeLookupTests(SingleBroker cluster)
{
    private const long Earliest = -2;
    private const long MaxTimestamp = -3;

    [Fact]
    public async Task ListOffsets_UnorderedTimesAfterEachTrim_FindsTheFirstRemainingRecord()
    {
        long[] times = [5000, 1000, 9900, 3000, 7000, 2000, 8000, 1500, 9500, 9500, 6000, 100];
        long[] queries = [MaxTimestamp, 0, 4000, 7500, 9200, 9600, 9901];
        var topic = await cluster.CreateTopicAsync();
        using var client = cluster.Connect();
        foreach (var batch in times.Chunk(4))
        {
            await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, Batch(batch)));
        }

        for (var start = 0; start <= times.Length; start++)
        {
            await cluster.Native.Admin.TrimTopicAsync(topic, StartPosition.AtOffset(start), null, Cancelled);
            var expected = queries
                .Select(query => query == MaxTimestamp ? times[start..].DefaultIfEmpty().Max() : query)
                .Select(from => Array.FindIndex(times, start, time => time >= from))
                .Select(offset => ((long)offset, offset < 0 ? -1 : times[offset]));

            var found = await ListAsync(client, topic, queries);

            Assert.Equal(expected, found.Select(static one => (one.Offset, one.Timestamp)));
        }
    }

    [Theory]
    [InlineData(-4, 8, 1)]
    [InlineData(-5, 9, -1)]
    [InlineData(-6, 11, -1)]
    public async Task ListOffsets_OfTiersOnALocalTopic_AnswersFromItsVersionOn(long query, short version, long offset)
    {
        var topic = await cluster.CreateTopicAsync();
        using var client = cluster.Connect();
        await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, Batch([1, 2])));
        await cluster.Native.Admin.TrimTopicAsync(topic, StartPosition.AtOffset(1), null, Cancelled);
        var request = new ListOffsetsRequest(-1, 0, [new(topic, [new(0, -1, query), new(1, -1, query)])]);

        var found = (await client.AskAsync<ListOffsetsResponse>(request, version)).Topics[0].Partitions;
        var older = (await client.AskAsync<ListOffsetsResponse>(request, (short)(version - 1))).Topics[0].Partitions;

        Assert.Equal(new(0, KafkaError.None, -1, offset, -1), found[0]);
        Assert.Equal(new(1, KafkaError.UnknownTopicOrPartition, -1, -1, -1), found[1]);
        Assert.Equal(new(0, KafkaError.UnsupportedVersion, -1, -1, -1), older[0]);
    }

    [Fact]
    public async Task Reads_OnABrokerWithoutAMajority_FailInsteadOfAnsweringFromItsOwnState()
    {
        await using var own = new KafkaCluster { Size = 2, KeepsLeaders = false };
        await own.InitializeAsync();
        var topic = await own.CreateTopicAsync();
        await own.Native.Admin.SetGroupOffsetsAsync(
            "g", [new(new(topic, 0), StartPosition.Earliest)], false, Cancelled);
        var leader = 0;
        await UntilAsync(async () =>
            (leader = (await own.Native.Admin.DescribeTopicAsync(
                topic, Cancelled)).Partitions[0].Leader?.Value ?? 0) > 0);
        using var client = own.Connect(leader);

        await own.KillAsync(3 - leader);

        var found = await ListAsync(client, topic, [Earliest, MaxTimestamp, 1000]);
        Assert.All(found, static one => Assert.NotEqual(KafkaError.None, one.Error));
        await UntilAsync(async () =>
            (await client.AskAsync<ListGroupsResponse>(new ListGroupsRequest([], []))).Error
            == KafkaError.CoordinatorLoadInProgress);
    }

    private static async Task<ListOffsetsResponse.Partition[]> ListAsync(RawClient client, string topic, long[] times)
    {
        var partitions = Array.ConvertAll(times, static time => new ListOffsetsRequest.Partition(0, -1, time));
        var request = new ListOffsetsRequest(-1, 0, [new(topic, partitions)]);
        return (await client.AskAsync<ListOffsetsResponse>(request)).Topics[0].Partitions;
    }

    private static byte[] Batch(long[] times)
    {
        using var builder = new RecordBatchBuilder();
        using var output = new PoolingArrayBufferWriter<byte>();
        foreach (var time in times)
        {
            builder.Append(time, null, new byte[1], []);
        }

        Assert.True(BatchExporter.TryExport(builder.Build(), 0, output));
        return output.WrittenMemory.ToArray();
    }
}
