using System.Text;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Confluent;
using Confluent.Kafka;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>The adapter alone. tests/interop runs it with Confluent's serializers and the registry.</summary>
public sealed class ConfluentSerializerTests : IAsyncDisposable
{
    private const string IdHeader = "__value_schema_id";

    private readonly Serde _serde = new();
    private readonly RecordingProducer _producer = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    [Fact]
    public async Task ProduceAsync_FirstCallWaitsForTheRegistry_KeepsTheOrderPastFailedCalls()
    {
        var typed = _producer.As(Serializers.Text, _serde);
        using var cancellation = new CancellationTokenSource();
        var first = typed.ProduceAsync("orders", "1", "slow", Cancellation);
        var failed = typed.ProduceAsync("orders", "2", "bad", Cancellation);
        var cancelled = typed.ProduceAsync("orders", "3", "fast", cancellation.Token);
        var last = typed.EnqueueAsync("orders", "4", "fast", cancellationToken: Cancellation);

        await Assert.ThrowsAsync<InvalidDataException>(() => failed);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Empty(_producer.Records);
        _serde.Registered.SetResult();
        await first;
        await last;

        Assert.Equal(["1", "4"], _producer.Records.Select(record => Encoding.UTF8.GetString(record.Key!.Value.Span)));
    }

    [Fact]
    public async Task WithValueAsync_HeadersOfAnotherRecord_ReplacesOnlyTheSchemaId()
    {
        RecordHeader[] copied = [RecordHeader.Text(IdHeader, "old"), new("empty", null)];

        var record = await new ProducerRecord("orders") { Headers = copied }.WithValueAsync("fast", _serde);

        Assert.Equal(["empty", IdHeader], record.Headers!.Select(header => header.Name));
        Assert.Null(record.Headers![0].Value);
        Assert.Equal("fast from orders-Value", await Consumed(record).ReadValueAsync(_serde));
    }

    [Fact]
    public async Task WithValueAsync_Null_GivesATombstone()
    {
        var record = await new ProducerRecord("orders", "old"u8.ToArray()).WithValueAsync(null, _serde);

        Assert.Null(record.Value);
        Assert.Null(await Consumed(record).ReadValueAsync(_serde));
    }

    [Fact]
    public async Task As_SerializersForKeysAndValues_ReadsBoth()
    {
        await _producer.As(_serde, _serde).ProduceAsync("orders", "k", "v", Cancellation);

        var records = _producer.Records.Select(Consumed).ToAsyncEnumerable().As(_serde, _serde);

        var record = Assert.Single(await records.ToListAsync(Cancellation));
        Assert.Equal(("k from orders-Key", "v from orders-Value"), (record.Key, record.Value));
    }

    private static ConsumedRecord Consumed(ProducerRecord record) => new(
        new Protocol.TopicPartition(record.Topic, 0), default, default, record.Key, record.Value, record.Headers ?? []);

    /// <summary>Names its subject in a header, as the header strategy names the schema.</summary>
    private sealed class Serde : IAsyncSerializer<string>, IAsyncDeserializer<string>
    {
        public TaskCompletionSource Registered { get; } = new();

        public async Task<byte[]> SerializeAsync(string data, SerializationContext context)
        {
            await (data == "slow" ? Registered.Task : Task.CompletedTask);
            context.Headers.Add(HeaderOf(context), Encoding.UTF8.GetBytes($"{context.Topic}-{context.Component}"));
            return data == "bad" ? throw new InvalidDataException() : Encoding.UTF8.GetBytes(data);
        }

        public Task<string> DeserializeAsync(ReadOnlyMemory<byte> data, bool isNull, SerializationContext context)
        {
            var subject = Encoding.UTF8.GetString(context.Headers.GetLastBytes(HeaderOf(context)));
            return Task.FromResult($"{Encoding.UTF8.GetString(data.Span)} from {subject}");
        }

        private static string HeaderOf(SerializationContext context) =>
            context.Component == MessageComponentType.Key ? "__key_schema_id" : IdHeader;
    }

    private sealed class RecordingProducer : IProducer
    {
        public List<ProducerRecord> Records { get; } = [];

        public ValueTask EnqueueAsync(
            ProducerRecord record,
            Action<DeliveryReport>? onDelivery = null,
            CancellationToken cancellationToken = default) =>
            new(ProduceAsync(record, cancellationToken));

        public Task<DeliveryReport> ProduceAsync(ProducerRecord record, CancellationToken cancellationToken = default)
        {
            Records.Add(record);
            return Task.FromResult(default(DeliveryReport));
        }

        public Task FlushAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

        public ProducerStatistics GetStatistics() => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
