using System.Net;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.SchemaRegistry.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace ClusterLog.SchemaRegistry;

/// <summary>Serves one HTTP request: checks its origin, logs the caller in, runs the route and answers.</summary>
internal sealed class RegistryEndpoint(
    RegistryOptions options, Callers callers, ILocalBroker broker, ILogger<RegistryEndpoint> logger)
{
    private readonly BodyBudget _memory = new(RegistryOptions.Buffered.Bytes);

    public async Task HandleAsync(HttpContext context)
    {
        var features = context.Features;
        features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = RegistryOptions.BodyBytesMax;
        RegistryRoute? route = null;
        try
        {
            var caller = await AdmitAsync(context);
            using var counted = HttpConnectionQuota.Admit(context, broker, caller.Session.User);
            HttpConnectionOwner.Identify(context, caller.Session.User);
            var path = RegistryRoutes.Split(features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
            route = RegistryRoutes.Find(context.Request.Method, path);
            await RunAsync(context, route, path, caller);
        }
        catch (Exception failure) when (!context.RequestAborted.IsCancellationRequested)
        {
            if (RegistryException.From(failure) is not { } error)
            {
                logger.RequestFailed(failure, route?.Name);
                error = new(500, "The broker's log has the cause.");
            }

            await ReplyWriter.WriteErrorAsync(context, error);
        }
    }

    private async Task<GatewayCaller> AdmitAsync(HttpContext context)
    {
        if (BrowserRules.IsFromPage(context.Request))
        {
            throw new RegistryException(403, "Requests from web pages are not allowed.");
        }

        if (!broker.IsServing)
        {
            // The client's next attempt then reaches another broker behind a load balancer.
            context.Response.Headers.Connection = "close";
            throw new RegistryException(503, "The broker is starting or stopping.");
        }

        // A page that uses DNS rebinding has no credentials, so a caller with a login may use any name.
        var caller = await LogInAsync(context);
        return caller.Session.User == SecurityNames.Anonymous
            && !BrowserRules.HasPrivateHost(context.Request)
            && BrowserRules.FindHostRefusal(context.Request, options.AllowedHosts) is { } refusal
                ? throw new RegistryException(403, refusal)
                : caller;
    }

    private async Task<GatewayCaller> LogInAsync(HttpContext context)
    {
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (context.Request.Headers.Authorization is not [{ } header, ..])
        {
            return context.Features.Get<CertificateLogin>() is { } certificate
                ? await callers.LogInAsync(address, certificate, context.RequestAborted)
                : callers.Anonymous(address);
        }

        var (user, secret) = HttpCredentials.Parse(header) ?? throw new ClusterLogException(
            ErrorCode.AuthenticationFailed,
            "The Authorization header must be 'Basic base64(user:password)' or 'Bearer token'.");
        return await callers.LogInAsync(address, user is "" ? null : user, secret, context.RequestAborted);
    }

    private async Task RunAsync(HttpContext context, RegistryRoute route, string[] path, GatewayCaller caller)
    {
        var body = route.HasBody ? await RequestBody.ReadAsync(context, Reserve) : default;
        using var lease = await callers.RentAsync(caller, context.RequestAborted);
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lease.Ended);
        await new ParserThread(body.Length);
        var reply = await route.HandleAsync(new(route, path, context.Request)
        {
            Broker = broker,
            Lease = lease,
            Body = body,
            Aborted = aborted.Token,
        });
        await ReplyWriter.WriteAsync(context, reply, Reserve);

        void Reserve(int bytes)
        {
            if (!_memory.TryReserve(context, bytes))
            {
                throw new RegistryException(
                    429, $"Requests in progress hold {RegistryOptions.Buffered.Bytes >> 20} MiB. Try again.");
            }
        }
    }
}
