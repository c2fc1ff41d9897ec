using System.IO.Pipelines;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Data;

public sealed class OversizedRequestTests(SingleBroker cluster)
{
    [Fact]
    public async Task Produce_AboveTheBrokersLimits_GetsAnErrorThatNamesThem_AndTheConnectionStays()
    {
        using var client = cluster.Connect();
        var topic = NewName();
        await client.AskAsync<CreateTopicsResponse>(
            new CreateTopicsRequest([new(topic, 1, 1, [], [new("max.message.bytes", "52428800")])], 60_000, false));

        var request = await ProduceAsync(new byte[20_000_000]);
        var record = await ProduceAsync(RawClient.Batch(bytes: 18_300_000));
        var small = await ProduceAsync(RawClient.Batch());

        Assert.Equal((KafkaError.MessageTooLarge, KafkaError.MessageTooLarge), (request.Error, record.Error));
        Assert.Contains("the maximum is 18874368", request.Message, StringComparison.Ordinal);
        Assert.Contains("17825792 (the broker's limit", record.Message, StringComparison.Ordinal);
        Assert.Equal((KafkaError.None, 0), (small.Error, small.BaseOffset));

        async Task<ProduceResponse.Partition> ProduceAsync(byte[] batch) =>
            (await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, batch))).Topics[0].Partitions[0];
    }

    [Theory]
    [InlineData(3)]
    [InlineData(9)]
    public async Task Read_KeepsAllButTheRecords_AndRefusesDamageCleanly(short version)
    {
        var (random, frame) = (new Random(version), Encode(new byte[300]));

        Assert.Equal(Encode([]), await ReadAsync(frame));
        await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(frame, keptBytesMax: 20));
        await Assert.ThrowsAsync<EndOfStreamException>(() => ReadAsync(frame[..100]));
        for (var i = 0; i < 200; i++)
        {
            byte[] damaged = [.. frame];
            damaged[random.Next(50)] = (byte)random.Next(256);
            Assert.True(await Record.ExceptionAsync(() => ReadAsync(damaged)) is null or InvalidDataException);
        }

        byte[] Encode(byte[] batch) => RawClient.Encode(
            new ProduceRequest(null, -1, 5, [new("a", [new(0, batch), new(7, batch)]), new("b", [new(1, batch)])]),
            version);

        async Task<byte[]> ReadAsync(byte[] bytes, int keptBytesMax = 1000)
        {
            var input = PipeReader.Create(new System.Buffers.ReadOnlySequence<byte>(bytes));
            return (await new OversizedProduce(input, frame.Length, keptBytesMax, Cancelled).ReadAsync()).ToArray();
        }
    }
}
