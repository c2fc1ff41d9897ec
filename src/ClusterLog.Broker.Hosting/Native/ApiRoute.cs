using System.Diagnostics;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>Decodes a request's body and starts to serve it. The frame's memory is valid only until it returns.</summary>
/// <returns>False if the connection must end.</returns>
internal delegate bool RequestStarter(ref WireReader reader, ClientRequest request);

/// <summary>One row of the <see cref="ApiTable"/>.</summary>
internal sealed record ApiRoute(ApiKey Api, RequestStarter Start)
{
    /// <summary>Smaller requests are bounded by their number, so that long polls do not fill the window.</summary>
    private const int WeighedBytesMin = 64 << 10;

    /// <summary>The handler runs on the connection's thread, does not block or throw, and sees to the reply.</summary>
    public static ApiRoute Inline<TRequest>(Action<ClientRequest, TRequest> handler)
        where TRequest : IRequest<TRequest> => new(TRequest.Api, (ref reader, request) =>
        {
            if (RequestFrame.TryReadBody(ref reader, request.Header, out TRequest body))
            {
                handler(request, body);
            }
            else
            {
                request.FailMalformed(reader.Oversized is { } value ? RequestFailures.Describe(value) : reader.Error);
            }

            return true;
        });

    /// <summary>The handler may wait or throw. The connection awaits it through the request's place in its window.</summary>
    public static ApiRoute Async<TRequest>(Func<ClientRequest, TRequest, Task> handler)
        where TRequest : IRequest<TRequest>
    {
        var route = Inline<TRequest>((request, body) => _ = RunAsync(request, body, handler));
        return new(TRequest.Api, (ref reader, request) =>
        {
            // The decoded body stays in memory while the handler waits.
            if (reader.Remaining >= WeighedBytesMin)
            {
                request.Weigh(reader.Remaining);
            }

            return route.Start(ref reader, request);
        });
    }

    /// <summary>Like <see cref="Async"/>, for a call whose response has no fields.</summary>
    public static ApiRoute Command<TRequest, TResponse>(Func<ClientRequest, TRequest, Task> call)
        where TRequest : IRequest<TRequest>
        where TResponse : IWireFields<TResponse>, new() => Async<TRequest>(async (request, body) =>
        {
            await call(request, body);
            request.Succeed(new TResponse());
        });

    /// <summary>The handler is CPU-bound and runs on the thread pool. Its body must not refer to the frame's memory.</summary>
    public static ApiRoute Pooled<TRequest>(Action<ClientRequest, TRequest> handler)
        where TRequest : IRequest<TRequest> => Async<TRequest>(async (request, body) =>
        {
            await Task.Yield();
            handler(request, body);
        });

    private static async Task RunAsync<TRequest>(ClientRequest request, TRequest body, Func<ClientRequest, TRequest, Task> handler)
    {
        if (request.Span is { } span)
        {
            // Log messages within this call name the trace.
            Activity.Current = span;
        }

        try
        {
            await handler(request, body);
        }
        catch (Exception exception)
        {
            request.FailWith(exception);
        }
    }
}
