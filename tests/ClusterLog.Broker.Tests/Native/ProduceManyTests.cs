using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>One request for many partitions, over a real socket.</summary>
public sealed class ProduceManyTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private const int TimeoutMs = 120_000;

    private readonly string _topic = $"many{Guid.NewGuid():N}";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Timeout = TimeoutMs)]
    public async Task ProduceMany_FullRequestWhoseIdsWrap_StoresEachInOrderAndSharesResponses()
    {
        await using var client = await OpenAsync();
        var numbers = Enumerable.Range(0, ProduceManyRequest.BatchesMax).ToArray();
        const uint FirstId = uint.MaxValue - 5;

        await client.SendAsync(FirstId, Many([.. numbers.Select(i => Part(i % 2, RawFrames.Batch($"v{i}")))]));

        var (results, frames) = await ReceiveAsync(client, numbers.Length);
        Assert.All(numbers, i => Assert.Equal((ErrorCode.None, i / 2L), results[unchecked(FirstId + (uint)i)]));
        Assert.InRange(frames, 1, numbers.Length - 1);
        Assert.Equal(numbers.Where(i => i % 2 == 1).Select(i => $"v{i}"), await client.ReadAllAsync(_topic, 1));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task ProduceMany_HeldUnknownAndCorruptBatches_DoNotDelayOrFailTheOthers()
    {
        await using var client = await OpenAsync(new("depth.records", "1"), new("overflow", "hold"));
        await client.ProduceAsync(_topic, 0, RawFrames.Batch("fills it"));
        var corrupt = RawFrames.Batch("corrupt");
        corrupt[^2] ^= 1;

        await client.SendAsync(100, Many(
        [
            Part(0, RawFrames.Batch("held")),
            Part(9, RawFrames.Batch("nowhere")),
            Part(1, corrupt),
            Part(1, RawFrames.Batch("passes")),
        ]));

        var (results, _) = await ReceiveAsync(client, 3);
        Assert.Equal(
            [(101u, ErrorCode.UnknownPartition), (102u, ErrorCode.CorruptBatch), (103u, ErrorCode.None)],
            results.Select(one => (one.Key, one.Value.Error)).Order());
        Assert.Equal(["passes"], await client.ReadAllAsync(_topic, 1));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task ProduceMany_Repeated_ReportsEachDuplicateInItsOwnResponse()
    {
        await using var client = await OpenAsync();
        var id = (await client.AskAsync<InitProducerRequest, InitProducerResponse>(new("p"))).ProducerId;
        var request = Many([Part(0, RawFrames.Batch(id, 0, 0, "a")), Part(1, RawFrames.Batch(id, 0, 0, "b"))]);
        await client.SendAsync(100, request);
        await ReceiveAsync(client, 2);

        await client.SendAsync(200, request);

        RawReply?[] replies = [await client.ReceiveAsync(), await client.ReceiveAsync()];
        Assert.All(replies, reply => Assert.True(reply!.Body<ProduceResponse>().Duplicate));
        Assert.Equal(["a"], await client.ReadAllAsync(_topic, 0));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(0)]
    [InlineData(ProduceManyRequest.BatchesMax + 1)]
    public async Task ProduceMany_WithNoneOrTooManyBatches_StoresNothingAndCloses(int count)
    {
        await using var client = await OpenAsync();

        await client.SendAsync(100, Many([.. Enumerable.Repeat(Part(0, RawFrames.Batch("a")), count)]));

        var reply = Assert.Single(await client.ReceiveUntilClosedAsync());
        Assert.Equal((100u, ErrorCode.MalformedRequest), (reply.Id, reply.Error));
        await using var reader = await broker.Cluster.OpenRawAsync(1, Cancelled);
        Assert.Empty(await reader.ReadAllAsync(_topic, 0));
    }

    private static PartitionBatch Part(int partition, byte[] batch) => new(partition, new ReadOnlySequence<byte>(batch));

    private static async Task<(Dictionary<uint, (ErrorCode Error, long Offset)> Results, int Frames)> ReceiveAsync(
        RawClient client, int count)
    {
        Dictionary<uint, (ErrorCode, long)> results = [];
        var frames = 0;
        for (; results.Count < count; frames++)
        {
            var reply = await client.ReceiveAsync();
            Assert.NotNull(reply);
            var response = reply.Error == ErrorCode.None ? reply.Body<ProduceResponse>() : new(-1, false);
            results.Add(reply.Id, (reply.Error, response.BaseOffset));
            foreach (var other in response.Others)
            {
                results.Add(other.CorrelationId, (ErrorCode.None, other.BaseOffset));
            }
        }

        return (results, frames);
    }

    private ProduceManyRequest Many(PartitionBatch[] batches) =>
        new(_topic, default, Acks.All, TimeoutMs, Backlog: false, IsTransactional: false, batches);

    private async Task<RawClient> OpenAsync(params KeyValuePair<string, string>[] config)
    {
        var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await client.AskAsync<CreateTopicRequest, CreateTopicResponse>(
            new(_topic, Partitions: 2, Replicas: 1, TimeoutMs) { Config = config });
        await broker.Cluster.LeaderOfAsync(_topic, 0, Cancelled);
        await broker.Cluster.LeaderOfAsync(_topic, 1, Cancelled);
        return client;
    }
}
