using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Reflection;
using System.Text;
using ClusterLog.Amqp.Model;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Gateways.Tests.Redis;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Redis.Sessions;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;
using Native = ClusterLog.Protocol.Messages;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <content>The protocols that do not use HTTP.</content>
public sealed partial class ExpansionTests
{
    [Fact]
    public Task Native_SmallestElements_AreAnswered()
    {
        return server.SweepAsync(
            ("entries and fields", () => Ask(Receive(lists: 830))),
            ("UnknownSubscription", () => Ask(Receive(lists: 99))),
            ("None", () => Ask(RawFrames.Of(1, new Native.MetadataRequest([.. Enumerable.Repeat("t", 10_000)])))),
            ("deep", () => Ask(WithUnknownField(Fill("\u0091", 8 * MiB)))),
            ("\"offset\"", ProduceAndRead));

        async Task<string> ProduceAndRead()
        {
            // A producer waits for the leader, and the raw client does not.
            await using var producer = server.Client.CreateProducer();
            await producer.ProduceAsync(new Client.ProducerRecord("t", new byte[1]), Cancellation);
            Assert.Equal("None", await Ask(RawFrames.Of(1, RawFrames.Produce("t", 0, EmptyRecords()))));
            var offsets = server.Client.ConsumeAsync(new Client.ConsumeOptions { Topic = "t" }, Cancellation)
                .Select(static record => (int)record.Offset.Value);
            Assert.Equal(Enumerable.Range(0, 300_000), await offsets.Take(300_000).ToListAsync(Cancellation));
            var url = $"http://{server["HttpListen"]}/api/v1/topics/t/records?from=earliest&waitMs=60000";
            return await server.Http.GetStringAsync(url, Cancellation);
        }

        static byte[] Receive(int lists)
        {
            var partitions = Enumerable.Repeat(new Native.TopicPartitions("t", new int[10_000]), lists);
            return RawFrames.Of(1, new Native.ReceiveRequest("s", [.. partitions], 1000, 0, 1, 1));
        }

        // [Metadata, version 1, id 1, all topics, no subscription, field]
        static byte[] WithUnknownField(string field) => RawFrames.WithLength(
            [0x96, (byte)Native.MetadataRequest.Api, 1, 1, 0xC0, 0xA0, .. Encoding.Latin1.GetBytes(field)]);

        async Task<string> Ask(byte[] frame)
        {
            await using var client = await RawClient.OpenAsync(server["ClientListen"], Cancellation);
            await client.SendAsync(frame);
            var reply = await client.ReceiveAsync();
            return reply!.Error == ErrorCode.None ? "None" : $"{reply.Error} {reply.Failure.Message}";
        }
    }

    [Fact]
    public Task Kafka_SmallestElements_AreAnswered()
    {
        const int Items = KafkaReader.ElementsMax - 1;
        const int RecordsMax = BatchImporter.RecordsMax;
        var empty = KafkaRecordWith(headers: 0);
        var groups = Enumerable.Range(0, Items)
            .Select(static i => new DescribeConfigsRequest.Resource(ConfigResourceType.Group, $"{i}", null));
        var assignment = new FrameWriter().Short(0).Long(Items)
            .Raw(Encoding.Latin1.GetBytes(Repeat("\0\u0001t\0\0\0\0", Items))).Written.ToArray();
        return server.SweepAsync(
            ("100000 headers", () => Produce("t", KafkaBatchOf(KafkaRecordWith(headers: 8 * MiB), 1))),
            ("the maximum is 1000000", () => Produce("t", KafkaBatchOf(empty, 32 * MiB / empty.Length))),
            ("absent", () => Produce("absent", KafkaBatchOf(empty, RecordsMax))),
            ("UnknownTopic", () => Produce(new('x', 1000), KafkaBatchOf(empty, 1), Items)),
            ("too many settings", () => AskKafkaAsync(new DescribeConfigsRequest([.. groups], true, true), 3)),
            ($"\0{(char)KafkaError.InvalidRequest}", () => AskKafkaAsync(
                new SyncGroupRequest(
                    "g", 1, "m", null, null, null, [.. Enumerable.Repeat(new SyncAssignment("m", assignment), 26)]),
                3)));

        Task<string> Produce(string topic, ReadOnlyMemory<byte> batch, int times = 1)
        {
            var partitions = Enumerable.Repeat(new ProduceRequest.Partition(0, batch), times);
            return AskKafkaAsync(new ProduceRequest(null, -1, 60_000, [new(topic, [.. partitions])]), 8);
        }
    }

    [Fact]
    public Task Kafka_ElementsAtAndBeyondTheLimits_AreAnswered()
    {
        const int Max = KafkaReader.ElementsMax;
        var deep = Enumerable.Range(0, KafkaReader.DeepElementsMax).ToArray();
        var partitions = Enumerable.Repeat(new ProduceRequest.Partition(0, default), 2 * MiB);
        var topics = Enumerable.Range(0, Max).Select(static i => new ProduceRequest.Topic($"{i}", [new(0, default)]));
        return server.SweepAsync(
            ("too many array", () => AskKafkaAsync(new DescribeGroupsRequest(Names(17 * MiB), false), 6)),
            ("too many array", () => AskKafkaAsync(new ProduceRequest(null, -1, 1, [new("t", [.. partitions])]), 8)),
            ("Invalid batch", () => AskKafkaAsync(new ProduceRequest(null, -1, 60_000, [.. topics]), 8)),
            ("neighbour", FetchOffsets),
            ("absent", () => AskKafkaAsync(new AlterReplicaLogDirsRequest([new("/", [new("absent", deep)])]), 1)),
            ("absent", () => AskKafkaAsync(
                new Kafka.Transactions.WriteTxnMarkersRequest([new(1, 0, false, [new("absent", deep)], 0, 0)]), 1)));

        // The group's coordinator has to start first.
        async Task<string> FetchOffsets()
        {
            await AskKafkaAsync(new FindCoordinatorRequest("g", 0, []), 2);
            await UntilAsync(async () => (await Offsets([0])).Contains("neighbour", StringComparison.Ordinal));
            return await Offsets(deep);
        }

        Task<string> Offsets(int[] asked) =>
            AskKafkaAsync(new OffsetFetchRequest("", null, [new("g", null, -1, [new("neighbour", asked)])], false), 8);

        static string[] Names(int count) => [.. Enumerable.Repeat("", count)];
    }

    [Fact]
    public Task Redis_SmallestElements_AreAnswered()
    {
        return server.SweepAsync(
            ("too many arguments", () => Run("SUBSCRIBE", "", (18 * MiB / sizeof(int)) - 10)),
            ("0", () => Run("EXISTS", "k", CommandTable.WordsMax)),
            ("0", () => Run("PUBSUB NUMSUB", "c", CommandTable.WordsMax)),
            ("0", () => Run("XDEL absent", "1", CommandTable.StreamWordsMax)),
            ("-0", () => Run("XADD s *", "", CommandTable.StreamWordsMax - 1)));

        async Task<string> Run(string command, string word, int words)
        {
            using var socket = new TcpClient();
            await socket.ConnectAsync(server["Redis.Listen"], Cancellation);
            using var client = new RespClient(socket.GetStream());
            var start = command.Split(' ');
            await client.SendAsync(
                $"*{words}\r\n{string.Concat(start.Select(Bulk))}{Repeat(Bulk(word), words - start.Length)}");
            return await client.ReadAsync();
        }

        static string Bulk(string word) => $"${word.Length}\r\n{word}\r\n";
    }

    [Fact]
    public Task Amqp_SmallestElements_AreAnswered()
    {
        var nested = Enumerable.Range(0, 30).Aggregate(new List<object?>(), static (inner, _) => [inner]);
        return server.SweepAsync(
            ("1 headers", () => RoundTrip(new() { ["a"] = new object?[130_000] })),
            ("1 headers", () => RoundTrip(new() { ["a"] = Enumerable.Repeat(nested, 830).ToList() })),
            ("22000 headers", () => RoundTrip(
                Enumerable.Range(0, 22_000).ToDictionary(static i => $"{i:x}", static _ => (object?)null))));

        async Task<string> RoundTrip(Dictionary<string, object?> headers)
        {
            var factory = new ConnectionFactory { HostName = Host, Port = server["Amqp.Listen"].Port };
            factory.ContinuationTimeout = factory.HandshakeContinuationTimeout = TimeSpan.FromMinutes(4);
            await using var connection = await factory.CreateConnectionAsync(Cancellation);
            await using var channel = await connection.CreateChannelAsync(new(true, true), Cancellation);
            await channel.QueueDeclareAsync("wide", durable: true, exclusive: false, autoDelete: false);
            var properties = new BasicProperties { Headers = headers };
            await channel.BasicPublishAsync("", "wide", true, properties, new byte[1], Cancellation);
            var received = await channel.BasicGetAsync("wide", autoAck: true, Cancellation);
            var names = received!.BasicProperties.Headers!.Keys;
            return $"{names.Count(static name => !name.StartsWith('x'))} headers";
        }
    }

    private static byte[] EmptyRecords()
    {
        using var builder = new RecordBatchBuilder();
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        while (builder.SizeBytes < ProtocolLimits.DecompressedBytesMax - 256)
        {
            builder.Append(now, key: null, value: null);
        }

        builder.Compress(CompressionType.Zstd);
        return builder.Build().ToArray();
    }

    private static string KafkaRecordWith(int headers)
    {
        var fields = "\0\0\0\0\0" + Varint(headers) + new string('\0', 2 * headers);
        return Varint(fields.Length) + fields;

        static string Varint(int value)
        {
            var output = new ArrayBufferWriter<byte>();
            new KafkaWriter(output).WriteVarint(value);
            return Encoding.Latin1.GetString(output.WrittenSpan);
        }
    }

    // AMQP's writer has Kafka's byte order.
    private static ReadOnlyMemory<byte> KafkaBatchOf(string record, int count)
    {
        var covered = new FrameWriter().Short((int)CompressionType.Gzip).Long(count - 1).LongLong(1).LongLong(1)
            .LongLong(-1).Short(-1).Long(-1).Long(count).Raw(Gzip(Repeat(record, count))).Written.Span;
        var batch = new FrameWriter().Long(-1).Octet(2).Long((int)Crc32C.Compute(covered)).Raw(covered);
        return new FrameWriter().LongLong(0).LongBytes(batch.Written.Span).Written;
    }

    private async Task<string> AskKafkaAsync(object request, short version)
    {
        var body = new ArrayBufferWriter<byte>();
        var api = request.GetType().GetCustomAttribute<ApiAttribute>()!;
        body.Write(new FrameWriter().Short(api.Key).Short(version).Long(1).Short(0).Written.Span);
        var writer = new KafkaWriter(body, version, version >= api.Flexible);
        writer.WriteNoTags();
        MessageCodec.Of(request.GetType()).Write(writer, request);
        using var socket = new TcpClient();
        await socket.ConnectAsync(server["Kafka.Listen"], Cancellation);
        var stream = socket.GetStream();
        await stream.WriteAsync(new FrameWriter().LongBytes(body.WrittenSpan).Written, Cancellation);
        var length = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(length, Cancellation);
        var response = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(response, Cancellation);
        return Encoding.Latin1.GetString(response);
    }
}
