using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Connections;

/// <summary>Decodes the body of a request, or refuses one with too many elements.</summary>
internal static class RequestBody
{
    /// <summary>Null if the request has too many elements.</summary>
    public static object? Decode(KafkaRequest request, ReadOnlyMemory<byte> body)
    {
        var reader = new KafkaReader(body, request.Version, request.Version >= request.Api.Versions.Flexible);
        reader.SkipTags();
        try
        {
            return MessageCodec.Of(request.Api.Request).Read(ref reader);
        }
        catch (InvalidDataException) when (reader.HasTooManyElements)
        {
            return null;
        }
    }

    public static async ValueTask<object?> RefuseElementsAsync(KafkaRequest request, ReadOnlyMemory<byte> body)
    {
        // Walking millions of elements would hold up the other connections of a socket thread.
        await Task.Yield();
        var response = new ElementRefusal(request.Api, request.Version).Answer(body);
        var call = new KafkaCall(request);
        request.ReleaseWhenSent(call);
        if (!call.TryHold(response.Length))
        {
            throw new BrokerException(ErrorCode.TooManyRequests, ElementRefusal.Reason);
        }

        call.Weigh(response.Length);
        call.Fail(ErrorCode.InvalidArgument, ElementRefusal.Reason);
        return response;
    }
}
