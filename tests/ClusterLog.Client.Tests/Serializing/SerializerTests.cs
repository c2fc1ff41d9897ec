using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Serializing;

public sealed partial class SerializerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task As_OfProducerAndRecords_GivesBackWhatWasSent()
    {
        await using var cluster = new FakeCluster();
        cluster.AddTopic("orders");
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        var orders = producer.As<string, Order>();
        var report = await orders.ProduceAsync("orders", "k", new Order(7, "Ærø"), Cancel);
        await orders.EnqueueAsync(
            new ProducerRecord("orders") { Headers = [new RecordHeader("h", null)] }, null, new Order(8, "b"), null, Cancel);
        await orders.EnqueueAsync("orders", "k", null, null, Cancel);
        await producer.FlushAsync(Cancel);
        Assert.Equal(0, report.Offset.Value);

        var records = new List<TypedRecord<string, Order>>();
        await foreach (var record in client.ConsumeAsync(new() { Topic = "orders", UntilEnd = true }, Cancel).As<string, Order>())
        {
            records.Add(record);
        }

        Assert.Equal([("k", new Order(7, "Ærø")), (null, new Order(8, "b")), ("k", null)], records.Select(record => (record.Key, record.Value)));
        Assert.Equal("""{"id":7,"name":"Ærø"}""", Text.Value(records[0].Record));
        Assert.Equal(["h", "ce_type"], records[1].Record.Headers.Select(header => header.Name));
        Assert.Empty(records[2].Record.Headers);
        Assert.Equal((2, 0), (records[2].Offset.Value, records[2].Partition.Partition));
    }

    [Fact]
    public void Default_OfBytesAndText_KeepsThemAsTheyAre()
    {
        Assert.Equal("é"u8, Serialize(Serializers.Default<string>(), "é"));
        Assert.Equal("é", Serializers.Default<string>().Deserialize("é"u8.ToArray()));
        Assert.Equal([1, 2], Serialize(Serializers.Default<byte[]>(), [1, 2]));
        Assert.Equal([1, 2], Serialize(Serializers.Default<ReadOnlyMemory<byte>>(), new byte[] { 1, 2 }));
        Assert.Equal("42"u8, Serialize(Serializers.Default<long>(), 42));
    }

    [Fact]
    public void Json_OfGeneratedTypes_AndOfOptions_GoesByThem()
    {
        Assert.Equal("""{"Id":1,"Name":"a"}"""u8, Serialize(Serializers.Json(Generated.Default.Order), new Order(1, "a")));
        var options = new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper, WriteIndented = true };
        Assert.Contains("  \"NAME\": \"a\"", Encoding.UTF8.GetString(Serialize(Serializers.Json<Order>(options), new Order(1, "a"))), StringComparison.Ordinal);
        Assert.Throws<JsonException>(() => Serializers.Json(Generated.Default.Order).Deserialize("{"u8.ToArray()));
    }

    [Fact]
    public async Task Enqueue_OfManyRecords_AllocatesNothingForEach()
    {
        await using var cluster = new FakeCluster();
        cluster.AddTopic("t");
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer(new ProducerOptions { Linger = TimeSpan.FromHours(1), BatchBytesMax = 4 << 20 });
        var typed = producer.As(Serializers.Text, Serializers.Json(Generated.Default.Order));
        var order = new Order(1, "a");

        // By then the batch's memory has grown to what the records below take too.
        await EnqueueAsync(1500);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var enqueued = EnqueueAsync(300);

        // All of them went into the open batch without waiting, so all was done on this thread.
        Assert.True(enqueued.IsCompletedSuccessfully);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4096);
        await enqueued;

        async ValueTask EnqueueAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                await typed.EnqueueAsync("t", "key", order, null, Cancel);
            }
        }
    }

    private static byte[] Serialize<T>(ISerializer<T> serializer, T value)
    {
        var output = new ArrayBufferWriter<byte>();
        serializer.Serialize(value, output);
        return output.WrittenSpan.ToArray();
    }

    public sealed record Order(int Id, string Name);

    [JsonSerializable(typeof(Order))]
    private sealed partial class Generated : JsonSerializerContext;
}
