using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Tests;

/// <summary>Sends the requests that real clients would not.</summary>
internal sealed class RawClient : IDisposable
{
    private readonly TcpClient _tcp = new() { NoDelay = true };
    private readonly Queue<(int Id, short Version, ApiAttribute Api)> _pending = [];
    private int _nextId;

    public RawClient(IPEndPoint broker) => _tcp.Connect(broker);

    public string ClientId { get; set; } = "raw";

    public static ApiAttribute ApiOf(object request) => request.GetType().GetCustomAttribute<ApiAttribute>()!;

    /// <summary>A request without its length prefix.</summary>
    public static byte[] Encode(object request, short version, int id = 0, string clientId = "raw")
    {
        var output = new ArrayBufferWriter<byte>();
        var (header, body) = (new KafkaWriter(output), new KafkaWriter(output, version, version >= ApiOf(request).Flexible));
        header.Write(ApiOf(request).Key);
        header.Write(version);
        header.Write(id);
        header.WriteString(clientId);
        body.WriteNoTags();
        MessageCodec.Of(request.GetType()).Write(body, request);
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Frame(byte[] request) => [.. BitConverter.GetBytes(IPAddress.HostToNetworkOrder(request.Length)), .. request];

    public static byte[] Batch(int count = 1, int bytes = 10, long producer = -1, int sequence = -1, int keyless = -1)
    {
        using var builder = new RecordBatchBuilder();
        using var output = new PoolingArrayBufferWriter<byte>();
        for (var i = 0; i < count; i++)
        {
            builder.Append(1000 + i, i == keyless ? default(ReadOnlyMemory<byte>?) : new[] { (byte)i }, new byte[bytes], [new("h", null)]);
        }

        Assert.True(BatchExporter.TryExport(builder.Build(), 0, output));
        var batch = output.WrittenMemory.ToArray();
        BinaryPrimitives.WriteInt64BigEndian(batch.AsSpan(43), producer);
        BinaryPrimitives.WriteInt16BigEndian(batch.AsSpan(51), 0);
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(53), sequence);
        KafkaBatchHeader.Seal(batch, count);
        return batch;
    }

    public static ProduceRequest Produce(string topic, byte[] batch, short acks = -1) => new(null, acks, 60_000, [new(topic, [new(0, batch)])]);

    public static FetchRequest Fetch(string topic, long offset = 0, int waitMs = 0, int epoch = -1) =>
        new(-1, waitMs, 1, 1 << 20, 1, 0, -1, [new(topic, Guid.Empty, [new(0, epoch, offset, -1, -1, 1 << 20)])], [], "");

    /// <summary>The default version is the highest.</summary>
    public async Task<T> AskAsync<T>(object request, short? version = null)
    {
        await SendAsync(request, version);
        return await ReceiveAsync<T>();
    }

    public Task SendAsync(object request, short? version = null) => WriteAsync(Prepare(request, version));

    /// <summary>Returns the bytes to write for a request, whose response is expected from now on.</summary>
    public byte[] Prepare(object request, short? version = null)
    {
        var sent = (Id: ++_nextId, Version: version ?? ApiOf(request).Max, ApiOf(request));
        _pending.Enqueue(sent);
        return Frame(Encode(request, sent.Version, sent.Id, ClientId));
    }

    public async Task<T> ReceiveAsync<T>()
    {
        var (id, version, api) = _pending.Dequeue();
        var frame = await ReadFrameAsync();
        var reader = new KafkaReader(frame, version, version >= api.Flexible);
        Assert.Equal(id, reader.ReadInt32());
        if (api.Key != 18)
        {
            reader.SkipTags();
        }

        var response = (T)MessageCodec.Of(typeof(T)).Read(ref reader);
        Assert.Equal(0, reader.Remaining);
        return response;
    }

    public Task WriteFrameAsync(byte[] frame) => WriteAsync(Frame(frame));

    public async Task WriteAsync(byte[] bytes) => await _tcp.GetStream().WriteAsync(bytes, KafkaCluster.Cancelled);

    /// <summary>Throws an <see cref="IOException"/> if the broker closes the connection.</summary>
    public async Task<byte[]> ReadFrameAsync() => await ReadAsync(BinaryPrimitives.ReadInt32BigEndian(await ReadAsync(4)));

    public void Dispose() => _tcp.Dispose();

    private async Task<byte[]> ReadAsync(int count)
    {
        var bytes = new byte[count];
        await _tcp.GetStream().ReadExactlyAsync(bytes).AsTask().WaitAsync(KafkaCluster.Patience, KafkaCluster.Cancelled);
        return bytes;
    }
}
