using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.Web.Safety;

/// <summary>Middleware that limits bodies, and leaves connections for health checks and metrics. A connection counts until it closes.</summary>
internal sealed class ConnectionLimit(RequestDelegate next, WebOptions options)
{
    private int _open;

    public Task InvokeAsync(HttpContext context)
    {
        // Before any refusal: Kestrel drops a connection whose unread body exceeds the listener's limit of 0.
        if (context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>() is { MaxRequestBodySize: 0 } body)
        {
            body.MaxRequestBodySize = options.BodyBytesMax;
        }

        if (context.Features.GetRequiredFeature<IConnectionItemsFeature>().Items.TryAdd(this, null))
        {
            if (Interlocked.Increment(ref _open) > options.ConnectionsMax)
            {
                Interlocked.Decrement(ref _open);
                context.Response.Headers.Connection = "close";
                throw new ClusterLogException(
                    ErrorCode.TooManyRequests, $"The API and console already use {options.ConnectionsMax} connections, their share of Limits.HttpConnectionsMax.");
            }

            context.Features.GetRequiredFeature<IConnectionCompleteFeature>().OnCompleted(_ => Task.FromResult(Interlocked.Decrement(ref _open)), this);
        }

        return next(context);
    }
}
