using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Native;

/// <content>Subscriptions, and the work that they hand out.</content>
internal sealed partial class RequestDispatcher
{
    private void StartQueue(ref WireReader reader, ClientRequest request)
    {
        switch (request.Header.Api)
        {
            case ApiKey.CreateSubscription when Read<CreateSubscriptionRequest>(ref reader, request, out var body):
                Run(request, body, _subscriptions.CreateAsync);
                break;
            case ApiKey.AlterSubscription when Read<AlterSubscriptionRequest>(ref reader, request, out var body):
                Run(request, body, _subscriptions.AlterAsync);
                break;
            case ApiKey.DeleteSubscription when Read<DeleteSubscriptionRequest>(ref reader, request, out var body):
                Run(request, body, _subscriptions.DeleteAsync);
                break;
            case ApiKey.DescribeSubscriptions when Read<DescribeSubscriptionsRequest>(ref reader, request, out var body):
                Run(request, body, _subscriptions.DescribeAsync);
                break;
            case ApiKey.Receive when Read<ReceiveRequest>(ref reader, request, out var body):
                Run(request, body, _receive.HandleAsync);
                break;
            case ApiKey.Settle when Read<SettleRequest>(ref reader, request, out var body):
                Run(request, body, _settle.HandleAsync);
                break;
            case ApiKey.Seek when Read<SeekRequest>(ref reader, request, out var body):
                Run(request, body, _seek.HandleAsync);
                break;
            case ApiKey.Peek when Read<PeekRequest>(ref reader, request, out var body):
                Run(request, body, _peek.HandleAsync);
                break;
            case ApiKey.TraceRecord when Read<TraceRecordRequest>(ref reader, request, out var body):
                Run(request, body, _trace.HandleAsync);
                break;
            default:
                break; // The body was malformed, and the client has been told.
        }
    }
}
