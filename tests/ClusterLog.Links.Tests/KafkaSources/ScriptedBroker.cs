using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Tests;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Tests.KafkaSources;

/// <summary>A Kafka broker whose answers a test supplies. It leads the two partitions of topic "t".</summary>
internal sealed class ScriptedBroker : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<short, (Type Request, short Max, Func<object, object> Answer)> _apis = [];
    private readonly ConcurrentQueue<object> _requests = [];
    private readonly Task _accepting;

    public ScriptedBroker()
    {
        _listener.Start();
        On<ApiVersionsRequest>(_ => ListVersions());
        On<MetadataRequest>(_ => new MetadataResponse(
            0,
            [new(1, "127.0.0.1", Port, null)],
            "scripted",
            1,
            [new(0, "t", Guid.Empty, false, [new(0, 0, 1, Epoch, [], [], []), new(0, 1, 1, Epoch, [], [], [])], 0)],
            0));
        On<OffsetForLeaderEpochRequest>(_ => new OffsetForLeaderEpochResponse(0, [new("t", [new(0, 0, 0, EpochEnd)])]));
        _accepting = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public int Epoch { get; set; } = 5;

    public long EpochEnd { get; set; } = 1000;

    /// <summary>Changes a response before its length is put in front of it.</summary>
    public Func<object, byte[], byte[]> Damage { get; set; } = (_, bytes) => bytes;

    public T[] Received<T>() => [.. _requests.OfType<T>()];

    public void On<TRequest>(Func<TRequest, object> answer, short? versionMax = null)
    {
        var api = typeof(TRequest).GetCustomAttribute<ApiAttribute>()!;
        _apis[api.Key] = (typeof(TRequest), versionMax ?? api.Max, request => answer((TRequest)request));
    }

    public ApiVersionsResponse ListVersions() =>
        new(0, [.. _apis.Select(api => new ApiVersionsResponse.Entry(api.Key, 0, api.Value.Max))], 0);

    public KafkaSource Open(Site target, Func<LinkDefinition, LinkDefinition>? change = null)
    {
        var definition = new LinkDefinition(KafkaCluster.NewName(), LinkProtocol.Kafka, [$"127.0.0.1:{Port}"], ["*"]);
        var secrets = new LinkSecrets { Password = "secret" };
        return new(new SourceContext(change?.Invoke(definition) ?? definition, secrets, target.Services[1]));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        var served = new List<Task>();
        try
        {
            while (true)
            {
                served.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(served);
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using var client = accepted;
        var (stream, prefix) = (client.GetStream(), new byte[4]);
        try
        {
            while (true)
            {
                await stream.ReadExactlyAsync(prefix, _stop.Token);
                var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix)];
                await stream.ReadExactlyAsync(frame, _stop.Token);
                await stream.WriteAsync(RawClient.Frame(Answer(frame)), _stop.Token);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The client has left, or the script closes the connection.
        }
    }

    private byte[] Answer(byte[] frame)
    {
        var header = new KafkaReader(frame);
        var (key, version, id, _) = (header.ReadInt16(), header.ReadInt16(), header.ReadInt32(), header.ReadString());
        var (type, max, answer) = _apis[key];
        var isFlexible = version <= max && version >= type.GetCustomAttribute<ApiAttribute>()!.Flexible;
        var reader = new KafkaReader(header.Rest, version > max ? (short)0 : version, isFlexible);
        reader.SkipTags();
        var request = MessageCodec.Of(type).Read(ref reader);
        _requests.Enqueue(request);
        var response = version > max ? new ApiVersionsResponse(KafkaError.UnsupportedVersion, [], 0) : answer(request);
        var output = new ArrayBufferWriter<byte>();
        var writer = new KafkaWriter(output, reader.Version, isFlexible);
        writer.Write(id);
        if (response is not ApiVersionsResponse)
        {
            writer.WriteNoTags();
        }

        MessageCodec.Of(response.GetType()).Write(writer, response);
        return Damage(response, output.WrittenSpan.ToArray());
    }
}
