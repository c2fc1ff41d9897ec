using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Reflection;
using System.Text;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using static ClusterLog.Gateways.Tests.Access.AccessCluster;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>A Kafka connection that sends single requests, by default in their highest version.</summary>
internal sealed class KafkaCaller(AccessCluster cluster) : IDisposable
{
    private readonly TcpClient _tcp = new() { NoDelay = true };

    /// <summary>The first error anywhere in the last response, and its bytes.</summary>
    public Answer Last { get; private set; } = null!;

    public static async Task<KafkaCaller> OpenAsync(Call call)
    {
        var caller = new KafkaCaller(call.Cluster);
        await caller._tcp.ConnectAsync(call.Cluster.Host.Options.Kafka.Listen!.ToEndPoint(), Token);
        var scram = call.Cluster.NewLogin(call.User);
        await caller.AskAsync(new SaslHandshakeRequest("SCRAM-SHA-256"));
        scram.Verify(await StepAsync(scram.Prove(await StepAsync(scram.First))));
        return caller;

        async Task<string> StepAsync(string text)
        {
            var response = await caller.AskAsync(new SaslAuthenticateRequest(Encoding.UTF8.GetBytes(text)));
            return Encoding.UTF8.GetString(((SaslAuthenticateResponse)response).Token);
        }
    }

    public async Task<object> AskAsync(object request, short? wanted = null)
    {
        var api = cluster.Kafka.Apis.Values.Single(one => one.Request == request.GetType());
        var version = wanted ?? api.Versions.Max;
        var stream = _tcp.GetStream();
        await stream.WriteAsync(Encode(api, version, request), Token);
        var length = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(length, Token);
        var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(frame, Token);

        var reader = new KafkaReader(frame, version, version >= api.Versions.Flexible);
        reader.ReadInt32();
        if (request is not ApiVersionsRequest)
        {
            reader.SkipTags();
        }

        var response = MessageCodec.Of(api.Response).Read(ref reader);
        var error = ErrorsIn(response).FirstOrDefault(static one => one != KafkaError.None);
        Last = new(error == KafkaError.None ? Answer.Ok : $"{error}", Encoding.Latin1.GetString(frame));
        return response;
    }

    public void Dispose() => _tcp.Dispose();

    private static byte[] Encode(KafkaApi api, short version, object request)
    {
        var output = new ArrayBufferWriter<byte>();
        var header = new KafkaWriter(output);
        header.Write(0);
        header.Write(api.Versions.Key);
        header.Write(version);
        header.Write(1);
        header.WriteString("access");
        var body = new KafkaWriter(output, version, version >= api.Versions.Flexible);
        body.WriteNoTags();
        MessageCodec.Of(api.Request).Write(body, request);
        var frame = output.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return frame;
    }

    private static IEnumerable<KafkaError> ErrorsIn(object? value) => value switch
    {
        KafkaError error => [error],
        object[] items => items.SelectMany(ErrorsIn),
        _ when value?.GetType() is { IsClass: true } type && type.Assembly == typeof(KafkaError).Assembly =>
            type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .SelectMany(property => ErrorsIn(property.GetValue(value))),
        _ => [],
    };
}
