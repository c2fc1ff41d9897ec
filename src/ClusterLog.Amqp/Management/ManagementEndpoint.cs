using System.Net;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Connections;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Responses;
using ClusterLog.Gateways.Routes;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Management;

/// <summary>Serves one HTTP request: checks its origin, logs the caller in, runs the route and answers.</summary>
internal sealed class ManagementEndpoint(
    ManagementOptions options, AmqpGateway gateway, IServiceProvider services, ILogger<ManagementEndpoint> logger)
    : IManagementApi
{
    private static readonly int BodyBytesMax = ManagementRoutes.All.Max(static route => route.BodyBytesMax);

    /// <summary>Escapes control characters, but not quotes and letters. The response is never taken for HTML.</summary>
    private static readonly JsonSerializerOptions Json =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public BodyBudget Memory { get; } = new(options.BufferedBytesMax);

    public async Task HandleAsync(HttpContext context)
    {
        var path = ManagementRoutes.Split(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);

        // Above its limit, a body that an early refusal leaves unread would end the connection without notice.
        var bodyLimit = context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>();
        bodyLimit.MaxRequestBodySize = BodyBytesMax;
        ManagementRoute? route = null;
        ManagementReply reply;
        try
        {
            CheckOrigin(context.Request);
            var (caller, user) = await LogInAsync(context);
            using var counted = HttpConnectionQuota.Admit(context, gateway.Broker, caller.Session.User);
            HttpConnectionOwner.Identify(context, caller.Session.User);
            route = ManagementRoutes.Find(context.Request.Method, path);
            bodyLimit.MaxRequestBodySize = route.BodyBytesMax;
            reply = await RunAsync(context, route, path, caller, user, context.Response.RegisterForDispose);
        }
        catch (Exception failure) when (context.Response.HasStarted)
        {
            // A get has sent its messages, but could not settle them. They will be delivered again.
            logger.RequestFailed(failure, route?.Name);
            return;
        }
        catch (Exception failure) when (!context.RequestAborted.IsCancellationRequested)
        {
            if (ManagementException.From(failure) is not { } error)
            {
                logger.RequestFailed(failure, route?.Name);
                error = new(500, "internal_server_error", "The broker's log has the cause.");
            }

            reply = error.ToReply();
        }

        if (!ReferenceEquals(reply, ManagementReply.AlreadySent))
        {
            await TrySendAsync(context, reply, path);
        }
    }

    public async Task<JsonNode?> CallAsync(
        GatewayCaller caller, string method, string target, byte[] body, CancellationToken cancellationToken)
    {
        var context = new DefaultHttpContext { RequestServices = services, RequestAborted = cancellationToken };
        context.Request.QueryString = target.Split('?', 2) is [_, var query] ? new($"?{query}") : default;
        context.Request.Body = new MemoryStream(body);
        context.Request.ContentLength = body.Length;
        List<IDisposable> held = [];
        try
        {
            var path = ManagementRoutes.Split($"/api/{target}");
            var route = ManagementRoutes.Find(method, path);
            return (await RunAsync(context, route, path, caller, caller.Session.User, held.Add)).Body;
        }
        catch (Exception failure) when (ManagementException.From(failure) is { } error)
        {
            return error.ToReply().Body;
        }
        finally
        {
            held.ForEach(static share => share.Dispose());
        }
    }

    private void CheckOrigin(HttpRequest request)
    {
        var refusal = BrowserRules.FindHostRefusal(request, options.AllowedHosts)
            ?? (BrowserRules.IsFromPage(request) ? "Requests from web pages are not allowed." : null);
        if (refusal is not null)
        {
            throw new ManagementException(403, "forbidden", refusal);
        }
    }

    private async Task<(GatewayCaller Caller, string User)> LogInAsync(HttpContext context)
    {
        if (!gateway.Broker.IsServing)
        {
            throw ManagementException.Unavailable("The broker is starting or stopping.");
        }

        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        if (context.Request.Headers.Authorization is not [{ } header, ..])
        {
            return (gateway.Callers.Anonymous(address), SecurityNames.Anonymous);
        }

        var (user, secret) = HttpCredentials.Parse(header) ?? throw new ClusterLogException(
            ErrorCode.AuthenticationFailed,
            "The Authorization header must be 'Basic base64(user:password)' or 'Bearer token'.");
        user = user is "" ? null : user;
        var caller = await gateway.Callers.LogInAsync(address, user, secret, context.RequestAborted);
        var known = caller.Session.User;
        return (caller, known == SecurityNames.Anonymous ? user ?? known : known);
    }

    private async Task<ManagementReply> RunAsync(
        HttpContext context,
        ManagementRoute route,
        string[] path,
        GatewayCaller caller,
        string user,
        Action<IDisposable> hold)
    {
        var query = new ListQuery(context.Request.Query);
        var body = await RequestBody.ReadAsync(context, bytes => hold(Reserve(caller, bytes)));

        // Requests reach different brokers, and each must see what the one before it changed.
        if (!route.IsLocal && !await gateway.Broker.TrySyncAsync())
        {
            throw ManagementException.Unavailable("This broker cannot reach the controller.");
        }

        using var lease = await gateway.Callers.RentAsync(caller, context.RequestAborted);
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lease.Ended);
        var call = new ManagementCall(route.ParametersOf(path), context)
        {
            Options = options,
            Gateway = gateway,
            Lease = lease,
            User = user,
            BodyBytes = body,
            Reserve = bytes => hold(Reserve(caller, bytes)),
            TrySendAsync = reply => TrySendAsync(context, reply, path),
            Aborted = aborted.Token,
        };
        try
        {
            await new ParserThread(body.Length);
            return query.Apply(await route.HandleAsync(call));
        }
        catch (ClusterLogException error) when (!error.IsTransient && !Backpressure.Is(error.Code))
        {
            throw call.Explain(error);
        }
    }

    private IDisposable Reserve(GatewayCaller caller, int bytes) =>
        Memory.TryReserve(CallerNetwork.Of(caller.Address), bytes) ?? throw ManagementException.Unavailable(
            $"Requests in progress hold {options.BufferedBytesMax >> 20} MiB. Try again.");

    private async Task<bool> TrySendAsync(HttpContext context, ManagementReply reply, string[] path)
    {
        var (response, headers) = (context.Response, context.Response.Headers);
        response.StatusCode = reply.Status;
        headers.CacheControl = "no-store";
        headers.XContentTypeOptions = "nosniff";
        headers.ContentSecurityPolicy = "default-src 'none'; frame-ancestors 'none'";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers.Location = reply.Location;
        if (reply.Status is 408 or 413)
        {
            headers.Connection = "close";
        }

        // .NET clients, such as NServiceBus, send their credentials only after this challenge.
        headers.WWWAuthenticate = reply.Status == 401 ? "Basic realm=\"RabbitMQ Management\", charset=\"UTF-8\"" : null;
        headers.Allow = reply.Status == 405 ? ManagementRoutes.MethodsOf(path) : null;
        var encoded = reply.Encoded;
        if (reply.Body is not null)
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(reply.Body, Json);
            encoded = (ResponseBody.Split(json), json.Length);
        }

        if (encoded is not { } output)
        {
            return true;
        }

        response.ContentType = "application/json";
        response.ContentLength = output.Length;
        return await TryWriteAsync(context, output.Pieces, output.Length);
    }

    /// <inheritdoc cref="ManagementCall.TrySendAsync"/>
    private async Task<bool> TryWriteAsync(HttpContext context, IEnumerable<ReadOnlyMemory<byte>> pieces, long length)
    {
        using var timeout = new CancellationTokenSource(options.WriteTimeout, gateway.Time);
        using var abort = timeout.Token.Register(context.Abort);
        var body = context.Response.BodyWriter;
        var unsentBytes = length;
        foreach (var piece in pieces)
        {
            // The last byte is written by itself: once a client has it, a closed connection is no failure.
            unsentBytes -= piece.Length;
            var isLast = unsentBytes == 0;
            var flush = await body.WriteAsync(isLast ? piece[..^1] : piece, CancellationToken.None);
            if (flush.IsCompleted || flush.IsCanceled || context.RequestAborted.IsCancellationRequested)
            {
                return false;
            }

            if (isLast)
            {
                await body.WriteAsync(piece[^1..], CancellationToken.None);
                break;
            }
        }

        return !timeout.IsCancellationRequested;
    }
}
