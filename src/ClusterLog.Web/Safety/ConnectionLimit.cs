using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.Web.Safety;

/// <summary>Middleware that limits bodies, and leaves connections for health checks and metrics. A connection counts until it closes.</summary>
internal sealed class ConnectionLimit(RequestDelegate next, WebOptions options)
{
    private readonly ConnectionSlots _slots = new(() => options.ConnectionsMax);

    public Task InvokeAsync(HttpContext context)
    {
        // Before any refusal: Kestrel drops a connection whose unread body exceeds the listener's limit of 0.
        if (context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>() is { MaxRequestBodySize: 0 } body)
        {
            body.MaxRequestBodySize = options.BodyBytesMax;
        }

        if (context.Features.GetRequiredFeature<IConnectionItemsFeature>().Items.TryAdd(this, null))
        {
            var tracked = context.Features.GetRequiredFeature<TrackedConnection>();
            var lifetime = context.Features.GetRequiredFeature<IConnectionLifetimeFeature>();
            var slot = _slots.TryTake(context.Connection.RemoteIpAddress, () => tracked.HasLogin, lifetime.Abort);
            if (slot is null)
            {
                context.Response.Headers.Connection = "close";
                throw new ClusterLogException(
                    ErrorCode.TooManyRequests, $"The API and console already use {options.ConnectionsMax} connections, their share of Limits.HttpConnectionsMax.");
            }

            context.Features.GetRequiredFeature<IConnectionCompleteFeature>().OnCompleted(ReleaseAsync, slot);
        }

        return next(context);
    }

    private static Task ReleaseAsync(object slot)
    {
        ((IDisposable)slot).Dispose();
        return Task.CompletedTask;
    }
}
