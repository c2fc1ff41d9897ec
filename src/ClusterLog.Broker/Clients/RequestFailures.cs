using ClusterLog.Protocol;

namespace ClusterLog.Broker.Clients;

/// <summary>What a client is told when its request cannot be read, or its handler throws.</summary>
internal static class RequestFailures
{
    /// <summary>Answers a request whose body cannot be read.</summary>
    /// <param name="request">The request.</param>
    /// <param name="error">What its reader has said.</param>
    public static void FailMalformed(this ClientRequest request, string? error) =>
        request.Fail(ErrorCode.MalformedRequest, $"{request.Header.Api} request: {error ?? "it ends too early"}");

    /// <summary>Answers the request with the error that an exception stands for.</summary>
    public static void FailWith(this ClientRequest request, Exception exception)
    {
        var services = request.Connection.Services;
        switch (exception)
        {
            case BrokerException refusal:
                request.Fail(
                    refusal.Code, refusal.Message, refusal.RetryAfterMs, services.HintOf(refusal.Leader.Replica, refusal.Leader.Term));
                break;
            case OperationCanceledException:
                request.Fail(ErrorCode.ShuttingDown, "The broker or the connection is closing.");
                break;
            default:
                // A fault of ours: the client hears that there was one, the log says which.
                services.Logger.RequestFaulted(request.ApiName, request.CorrelationId, request.Connection.Name, exception);
                request.Fail(ErrorCode.Internal, $"The broker met a fault of its own while serving {request.ApiName}.");
                break;
        }
    }
}
