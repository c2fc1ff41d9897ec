using ClusterLog.PubSub.Wire;
using Google.Rpc;
using Grpc.Core;

namespace ClusterLog.PubSub.Delivery;

/// <summary>The outcome of acks or deadline changes with exactly-once delivery, as lists of ack ids.</summary>
internal sealed class Settlement
{
    public List<string> Done { get; } = [];

    /// <summary>Malformed, or their leases are over.</summary>
    public List<string> Invalid { get; } = [];

    /// <summary>They wait for the ack of an earlier message with their ordering key. The client repeats them.</summary>
    public List<string> Unordered { get; } = [];

    /// <summary>
    /// Fails a unary call with the details that Google's clients read. Ids that are not listed have succeeded.
    /// </summary>
    public void ThrowIfFailed()
    {
        if (Invalid.Count + Unordered.Count == 0)
        {
            return;
        }

        const string Message = "Some acknowledgement ids in the request were invalid, expired or out of order.";
        var info = new ErrorInfo { Reason = "EXACTLY_ONCE_ACKID_FAILURE", Domain = "pubsub.googleapis.com" };
        Invalid.ForEach(id => info.Metadata[id] = "PERMANENT_FAILURE_INVALID_ACK_ID");
        Unordered.ForEach(id => info.Metadata[id] = "TRANSIENT_FAILURE_UNORDERED_ACK_ID");
        var status = new Grpc.Core.Status(StatusCode.InvalidArgument, Message);
        throw new RpcException(status, new Metadata { { StatusDetails.Key, StatusDetails.Encode(status, info) } });
    }
}
