using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Text;
using MessagePack;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>What a client is told when its request cannot be read.</summary>
internal static class RequestFailures
{
    /// <summary>Answers a request whose body cannot be read.</summary>
    /// <param name="request">The request.</param>
    /// <param name="error">What its reader has said.</param>
    public static void FailMalformed(this ClientRequest request, string? error) =>
        request.Fail(ErrorCode.MalformedRequest, $"{request.Header.Api} request: {error ?? "it ends too early"}");

    /// <summary>Says which value of a request is too long, and what its limit is.</summary>
    public static string Describe(OversizedValue value) => PrintableText.Escape(value switch
    {
        { Type: MessagePackType.Array or MessagePackType.Map } => $"a list has {value.Length} entries; the limit is {value.Limit}.",
        { Key.Length: > 0 } => $"the setting {value.Key} is {value.Length} bytes long; the limit is {value.Limit} bytes.",
        { Type: MessagePackType.String } =>
            $"the text '{value.Start}...' is {value.Length} bytes long; the limit is {value.Limit} bytes "
            + $"({ProtocolLimits.TopicNameLengthMax} for the name of a topic, group or subscription).",
        _ => $"a value is {value.Length} bytes long; the limit is {value.Limit} bytes.",
    });
}
