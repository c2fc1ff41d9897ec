using ClusterLog.Gateways;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Sessions;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace ClusterLog.PubSub;

/// <summary>Admits one gRPC call: identifies the caller, bounds the request's memory, and runs the method.</summary>
internal sealed class PubSubEndpoint(
    GrpcServer server,
    Callers callers,
    ILocalBroker broker,
    IPubSubHost host,
    PubSubNames names,
    ILogger<PubSubEndpoint> logger)
{
    private readonly RequestMemory _memory = new();

    public async Task HandleAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "";
        var handler = HttpMethods.IsPost(context.Request.Method) ? server.Methods.GetValueOrDefault(path) : null;
        var method = handler is null ? "unknown" : path[(path.LastIndexOf('/') + 1)..];
        try
        {
            await RunAsync(context, method, handler ?? throw Statuses.Unimplemented(
                "Only google.pubsub.v1.Publisher and Subscriber are served. Use ACLs in place of IAM, and the schema "
                + "registry in place of Pub/Sub schemas."));
        }
        catch (Exception error) when (!context.Response.HasStarted)
        {
            var status = Statuses.Translate(error, method, logger, context.RequestAborted).Status;
            host.CountCall(method, status.StatusCode.ToString());
            context.Response.ContentType = "application/grpc";
            context.Response.Headers.GrpcStatus = $"{(int)status.StatusCode}";
            context.Response.Headers[StatusDetails.Key] = Convert.ToBase64String(StatusDetails.Encode(status));

            // Node's client would leave an escaped ':', ',' or '/' as it is.
            context.Response.Headers.GrpcMessage = PercentEncoding.Escape(status.Detail);
        }
    }

    private async Task RunAsync(HttpContext context, string method, RequestDelegate handler)
    {
        // Stale metadata would report existing resources as missing.
        if (!broker.IsServing)
        {
            throw Statuses.Of(StatusCode.Unavailable, "The broker is starting or stopping.");
        }

        var caller = await Login.IdentifyAsync(context, callers, broker);
        host.RequireFeatureLevel();
        using var counted = HttpConnectionQuota.Admit(context, broker, caller.Session.User);
        var connection = HttpConnectionOwner.Identify(context, caller.Session.User);
        using var lease = await callers.RentAsync(caller, context.RequestAborted);
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lease.Ended);
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
        if (method == "StreamingPull")
        {
            _memory.CountStream(context);
        }
        else
        {
            await _memory.BufferAsync(context, isPublish: method == "Publish");
        }

        context.Features.Set(new PubSubCall(method, lease, broker, host, names, aborted.Token)
        {
            Connection = connection,
        });
        context.RequestServices = server.ServiceProvider;
        await handler(context);
    }
}
