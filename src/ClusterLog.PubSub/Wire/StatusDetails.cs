using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub.Wire;

/// <summary>
/// The trailer that repeats an error as a <c>google.rpc.Status</c>. Every error needs it: Python's client reports an
/// exactly-once ack as successful if its call fails without one.
/// </summary>
internal static class StatusDetails
{
    public const string Key = "grpc-status-details-bin";

    /// <summary>As base64, this fits the 8 KiB of metadata that a gRPC channel accepts by default.</summary>
    private const int PlainBytesMax = 5_000;

    public static byte[] Encode(Status status, params IMessage[] details) => new Google.Rpc.Status
    {
        Code = (int)status.StatusCode,
        Message = status.Detail,
        Details = { details.Select(static one => Any.Pack(one)) },
    }.ToByteArray();

    /// <summary>
    /// Keeps the details in <paramref name="trailers"/> if the client can take them. Google's clients raise the limit
    /// only for TLS. A shortened list of failed ack ids would make the others count as done, so none is sent then.
    /// </summary>
    public static RpcException Attach(Status status, Metadata trailers, bool isTls) =>
        trailers.GetValueBytes(Key) is { } details && (isTls || details.Length <= PlainBytesMax)
            ? new(status, trailers)
            : new(status, new Metadata { { Key, Encode(status) } });
}
