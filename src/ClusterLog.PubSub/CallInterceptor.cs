using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;

namespace ClusterLog.PubSub;

/// <summary>Gives each failed call Google's status code, and counts all calls.</summary>
internal sealed class CallInterceptor(TimeProvider time, ILogger logger) : Interceptor
{
    private const int ConflictsMax = 10;

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        RunAsync(context, async () =>
        {
            for (var conflicts = 1; ; conflicts++)
            {
                try
                {
                    return await continuation(request, context);
                }
                catch (ClusterLogException error) when (
                    error.Code == ErrorCode.CatalogConflict && conflicts < ConflictsMax)
                {
                    // Updates are conditional, and safe to repeat.
                    await Task.Delay(TimeSpan.FromMilliseconds(10 * conflicts), time, context.CancellationToken);
                }
            }
        });

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        RunAsync(context, async () =>
        {
            await continuation(requestStream, responseStream, context);
            return true;
        });

    private async Task<T> RunAsync<T>(ServerCallContext context, Func<Task<T>> run)
    {
        var call = PubSubCall.Of(context);
        try
        {
            var response = await run();
            call.Host.CountCall(call.Method, nameof(StatusCode.OK));
            return response;
        }
        catch (Exception error)
        {
            var failure = Statuses.Translate(error, call.Method, logger, context.CancellationToken);
            call.Host.CountCall(call.Method, failure.StatusCode.ToString());
            var status = new Status(failure.StatusCode, call.Given.Show(failure.Status.Detail));
            throw StatusDetails.Attach(status, failure.Trailers, context.GetHttpContext().Request.IsHttps);
        }
    }
}
