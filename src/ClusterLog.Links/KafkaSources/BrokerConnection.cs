using System.Buffers;
using System.Buffers.Binary;
using System.Reflection;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// Exchanges Kafka messages on one stream, one at a time. After an <see cref="IOException"/>, an
/// <see cref="InvalidDataException"/> or a cancellation, it must be disposed.
/// </summary>
internal sealed class BrokerConnection(Stream stream, TimeProvider time) : IAsyncDisposable
{
    /// <summary>A larger response fails the call.</summary>
    public const int ResponseBytesMax = 64 << 20;

    /// <summary>Enough for the metadata of 250,000 partitions with three replicas.</summary>
    private const int ElementsMax = 2_000_000;

    /// <summary>The limit for the first response, before the peer is known to speak Kafka's protocol.</summary>
    private const int GreetingBytesMax = 64 << 10;

    private const short SoftwareNameSince = 3;

    private static readonly string SoftwareVersion = typeof(BrokerConnection).Assembly.GetName().Version!.ToString(3);

    private readonly byte[] _prefix = new byte[sizeof(int)];
    private ApiVersionsResponse.Entry[]? _apis;
    private int _correlationId;

    /// <summary>The size of the last response.</summary>
    public int ResponseBytes { get; private set; }

    /// <summary>Decodes a response after its correlation id. The result may refer to the input.</summary>
    /// <exception cref="InvalidDataException">It is malformed.</exception>
    public static TResponse Decode<TResponse>(ReadOnlyMemory<byte> body, short version, bool isFlexible)
    {
        var reader = new KafkaReader(body, version, isFlexible) { ElementLimit = ElementsMax };

        // Clients must be able to read ApiVersions in any version, so its header has no tags.
        if (typeof(TResponse) != typeof(ApiVersionsResponse))
        {
            reader.SkipTags();
        }

        return (TResponse)MessageCodec.Of(typeof(TResponse)).Read(ref reader);
    }

    /// <summary>Learns the broker's versions. It must be the first call.</summary>
    public async Task NegotiateAsync(CancellationToken cancellationToken)
    {
        using var memory = new RecordMemory();
        var request = new ApiVersionsRequest(ClientSoftware.LinkName, SoftwareVersion);
        var version = SoftwareNameSince;
        var body = await ExchangeAsync(request, version, memory, TimeSpan.Zero, cancellationToken);
        if (new KafkaReader(body).ReadInt16() == (short)KafkaError.UnsupportedVersion)
        {
            version = 0;
            body = await ExchangeAsync(request, version, memory, TimeSpan.Zero, cancellationToken);
        }

        var response = Decode<ApiVersionsResponse>(body, version, isFlexible: version == SoftwareNameSince);
        _apis = response.Error == KafkaError.None
            ? response.Apis
            : throw new InvalidDataException($"ApiVersions failed with {KafkaErrorText.Of(response.Error)}");
    }

    /// <summary>The highest version that both sides have; -1 if there is none.</summary>
    public short VersionOf(Type request)
    {
        var ours = ApiOf(request);
        var theirs = Array.Find(_apis!, api => api.Key == ours.Key);
        return theirs is not null && theirs.Max >= ours.Min && theirs.Min <= ours.Max
            ? Math.Min(theirs.Max, ours.Max)
            : (short)-1;
    }

    /// <param name="memory">Receives the response, whose record sets refer to it.</param>
    /// <param name="wait">How long the request lets the broker wait.</param>
    public async Task<TResponse> CallAsync<TResponse>(
        object request, short version, RecordMemory memory, TimeSpan wait, CancellationToken cancellationToken)
    {
        var body = await ExchangeAsync(request, version, memory, wait, cancellationToken);
        return Decode<TResponse>(body, version, version >= ApiOf(request.GetType()).Flexible);
    }

    public ValueTask DisposeAsync() => stream.DisposeAsync();

    private static ApiAttribute ApiOf(Type request) => request.GetCustomAttribute<ApiAttribute>()!;

    private async Task<ReadOnlyMemory<byte>> ExchangeAsync(
        object request, short version, RecordMemory memory, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var silence = new CancellationTokenSource(wait + SourceDialer.SilenceMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, cancellationToken);
        try
        {
            await stream.WriteAsync(Encode(request, version), either.Token);
            await stream.FlushAsync(either.Token);
            await stream.ReadExactlyAsync(_prefix, either.Token);
            var frame = memory.Take(ResponseBytes = ReadLength());
            for (var rest = frame; !rest.IsEmpty;)
            {
                silence.CancelAfter(SourceDialer.SilenceMax);
                rest = rest[await stream.ReadAtLeastAsync(rest, 1, throwOnEndOfStream: true, either.Token)..];
            }

            return BinaryPrimitives.ReadInt32BigEndian(frame.Span) == _correlationId
                ? frame[sizeof(int)..]
                : throw new InvalidDataException("a response belongs to another request");
        }
        catch (EndOfStreamException error)
        {
            throw new IOException("it closed the connection", error);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"it sent nothing for {SourceDialer.SilenceMax.TotalSeconds:0} s", error);
        }
    }

    private int ReadLength()
    {
        var length = BinaryPrimitives.ReadInt32BigEndian(_prefix);
        var max = _apis is null ? GreetingBytesMax : ResponseBytesMax;
        if (length >= sizeof(int) && length <= max)
        {
            return length;
        }

        throw new InvalidDataException(TlsRecord.IsStart(_prefix.AsSpan())
            ? "it answered with TLS"
            : $"a response claims {length} bytes, and the maximum is {max}");
    }

    private byte[] Encode(object request, short version)
    {
        var api = ApiOf(request.GetType());
        var output = new ArrayBufferWriter<byte>();
        var header = new KafkaWriter(output);
        header.Write(0);
        header.Write(api.Key);
        header.Write(version);
        header.Write(++_correlationId);
        header.WriteString(ClientSoftware.LinkName);
        var body = new KafkaWriter(output, version, version >= api.Flexible);
        body.WriteNoTags();
        MessageCodec.Of(request.GetType()).Write(body, request);
        var frame = output.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return frame;
    }
}
