using System.Net;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Aws.Sns;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Responses;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Aws;

/// <summary>Serves one HTTP request: reads it, identifies the caller, runs the action and writes the result or error.</summary>
internal sealed class AwsEndpoint(
    AwsOptions options,
    Actions actions,
    Callers callers,
    SigningCertificates certificates,
    ILocalBroker broker,
    TimeProvider time,
    ILogger<AwsEndpoint> logger)
{
    /// <summary>Maximum bytes of the bodies of all requests in progress. Further requests are throttled.</summary>
    private static readonly MemoryShare Requests = new(64 << 20, BytesMin: 32 << 20);

    private static readonly MemoryShare Responses = new(128 << 20, BytesMin: 16 << 20);
    private static readonly MemoryShare KinesisResponses = new(256 << 20, BytesMin: 16 << 20) { ShrinksFirst = true };

    /// <summary>A larger body is parsed only after the login. An unsigned ConfirmSubscription is smaller.</summary>
    private const int UnverifiedBytesMax = 16 << 10;

    private const int ConflictsMax = 20;
    private const int TraceLengthMax = 512;

    private readonly BodyBudget _memory = new(Requests.Bytes);
    private readonly ResponseBudget _responses = new(Responses.Bytes, time);
    private readonly ResponseBudget _kinesisResponses = new(KinesisResponses.Bytes, time);

    public Task HandleAsync(HttpContext context) =>
        KinesisExchange.Matches(context.Request) ? HandleKinesisAsync(context) : HandleSqsOrSnsAsync(context);

    private async Task HandleSqsOrSnsAsync(HttpContext context)
    {
        var (response, id, isJson) = (context.Response, Guid.NewGuid().ToString(), AwsRequest.IsJson(context.Request));
        using var memory = _responses.Open();
        AwsRequest? request = null;
        ReadOnlyMemory<byte> output;
        try
        {
            CheckRequest(context.Request);
            if (SigningCertificates.IdIn(context.Request.Path.Value ?? "") is { } certificate)
            {
                await ServeCertificateAsync(context, certificate);
                return;
            }

            var body = await ReadBodyAsync(context);
            var caller = LogInIfLarge(context, body);
            await new ParserThread(body.Length);
            request = AwsRequest.Decode(context.Request, body.Span, actions.IsSns);
            var result = await RunAsync(context, request, body, caller, memory);
            output = isJson ? (result ?? new()).ToJson()
                : XmlReply.Encode(request.Action, request.IsSns, new() { [request.Action + "Result"] = result, ["ResponseMetadata"] = new Reply { ["RequestId"] = id } });
        }
        catch (Exception failure) when (!context.RequestAborted.IsCancellationRequested)
        {
            var error = Translate(failure, id);
            var isSns = request?.IsSns ?? IsSignedForSns(context.Request);
            response.StatusCode = error.Status;
            response.Headers["x-amzn-query-error"] = $"{error.Code(isSns)};{error.Fault}";
            output = isJson ? new Reply { ["__type"] = "com.amazonaws.sqs#" + error.Type, ["message"] = error.Text }.ToJson()
                : XmlReply.Encode("Error", isSns, new() { ["Error"] = new Reply { ["Type"] = error.Fault, ["Code"] = error.Code(isSns), ["Message"] = error.Text }, ["RequestId"] = id });
        }

        response.Headers["x-amzn-RequestId"] = id;
        response.ContentType = isJson ? "application/x-amz-json-1.0" : "text/xml; charset=utf-8";
        response.ContentLength = output.Length;

        // Escaping can make the text longer than the copies that a receive has counted.
        memory.Add(Math.Max(0, output.Length - memory.UsedBytes));
        await ResponseBody.WriteAsync(context, memory, output);
    }

    private async Task HandleKinesisAsync(HttpContext context)
    {
        using var memory = _kinesisResponses.Open();
        var (exchange, id) = (new KinesisExchange(context, memory, time), Guid.NewGuid().ToString());
        context.Response.Headers["x-amzn-RequestId"] = id;
        var limits = context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>();
        limits.MaxRequestBodySize = exchange.BodyBytesMax;
        try
        {
            CheckRequest(context.Request);
            var body = await ReadBodyAsync(context);
            var caller = LogInIfLarge(context, body);
            await new ParserThread(body.Length);
            var reply = await RunAsync(context, exchange.Decode(body), body, caller, memory, exchange);
            await exchange.WriteReplyAsync(reply);
            broker.CountKinesisRequest(exchange.Action, "ok");
        }
        catch (Exception failure) when (!context.RequestAborted.IsCancellationRequested)
        {
            var specific = failure is ClusterLogException known ? KinesisErrors.From(known) : null;
            var error = KinesisErrors.Rename(specific ?? Translate(failure, id), exchange.Action);
            broker.CountKinesisRequest(actions.KinesisLabelOf(exchange.Action), error.Type);
            await exchange.WriteErrorAsync(error);
        }
    }

    private static void CheckRequest(HttpRequest http)
    {
        // The query protocol is a plain form, which any web page could make a browser submit.
        if (BrowserRules.IsFromPage(http))
        {
            throw new AwsException("AccessDenied", "Requests from web pages are not allowed.", 403);
        }

        if (!HttpMethods.IsPost(http.Method) && !HttpMethods.IsGet(http.Method))
        {
            throw new AwsException("InvalidAction", "The method must be GET or POST.", 405);
        }
    }

    // Certificates are public: validators fetch them without credentials.
    private async Task ServeCertificateAsync(HttpContext context, string id)
    {
        var pem = await certificates.FindAsync(id, context.RequestAborted)
            ?? throw new AwsException("NotFound", "There is no such signing certificate.", 404);
        context.Response.ContentType = "application/x-pem-file";
        context.Response.ContentLength = pem.Length;
        await context.Response.WriteAsync(pem, context.RequestAborted);
    }

    private Task<ReadOnlyMemory<byte>> ReadBodyAsync(HttpContext context) => RequestBody.ReadAsync(context, bytes =>
    {
        if (!_memory.TryReserve(context, bytes))
        {
            throw new ClusterLogException(
                ErrorCode.TooManyRequests, $"Requests in progress hold {Requests.Bytes >> 20} MiB of bodies.");
        }
    });

    private async Task<Reply?> RunAsync(
        HttpContext context,
        AwsRequest request,
        ReadOnlyMemory<byte> body,
        GatewayCaller? verified,
        ResponseShare memory,
        KinesisExchange? kinesis = null)
    {
        // A stale catalog would report existing queues as missing.
        var action = broker.IsServing ? actions.Find(request) : throw new AwsException("ServiceUnavailable", "The broker is starting or stopping.", 503);
        var (http, signature) = (context.Request, SignatureV4.Parse(context.Request));
        var caller = verified ?? Identify(context, request, signature, body);
        memory.Owner = caller.BudgetOwner;

        // An endpoint that confirms a subscription acts for the subscriber, but its connection is not the subscriber's.
        var isEndpoint = signature is null && request.Action == "ConfirmSubscription";
        using var counted = isEndpoint ? null : HttpConnectionQuota.Admit(context, broker, caller.Session.User);
        var connection = isEndpoint ? null : HttpConnectionOwner.Identify(context, caller.Session.User);
        using var lease = await callers.RentAsync(caller, context.RequestAborted);
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lease.Ended);
        var names = options with { Region = signature?.Region ?? options.Region, PublicUrl = options.PublicUrl ?? $"{http.Scheme}://{http.Headers.Host}" };
        for (var conflicts = 1; ; conflicts++)
        {
            try
            {
                var now = broker.Clock.GetUtcNow();
                return await action(new(request, http.Path.Value ?? "", names, lease, broker, now, aborted.Token)
                {
                    Trace = TraceOf(http),
                    Memory = memory,
                    Connection = connection,
                    Response = context.Response,
                    Kinesis = kinesis,
                });
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.CatalogConflict && conflicts < ConflictsMax)
            {
                // Actions change the catalog conditionally and are safe to repeat.
                await Task.Delay(TimeSpan.FromMilliseconds(10 * conflicts), time, aborted.Token);
            }
        }
    }

    // Proxies add this header, so a malformed one must not fail the request.
    private static string? TraceOf(HttpRequest http) =>
        http.Headers["X-Amzn-Trace-Id"] is [{ Length: > 0 and <= TraceLengthMax } trace]
        && !trace.AsSpan().ContainsAnyExceptInRange(' ', '~')
            ? trace
            : null;

    private static bool IsSignedForSns(HttpRequest http) =>
        http.Headers.Authorization.ToString().Contains("/sns/aws4_request", StringComparison.Ordinal);

    private GatewayCaller? LogInIfLarge(HttpContext context, ReadOnlyMemory<byte> body) =>
        body.Length > UnverifiedBytesMax ? LogIn(context, SignatureV4.Parse(context.Request), body) : null;

    private GatewayCaller Identify(
        HttpContext context, AwsRequest request, SignatureV4? signature, ReadOnlyMemory<byte> body)
    {
        if (signature is not null || request.Action != "ConfirmSubscription")
        {
            return LogIn(context, signature, body);
        }

        // An HTTP endpoint has no access key. Its token completes the subscriber's request.
        var entry = Subscription.OfToken(broker.Catalog, request.Input).Entry;
        var address = IPAddress.TryParse(entry.WriterHost, out var host) ? host : context.Connection.RemoteIpAddress;
        return callers.Owner(address ?? IPAddress.None, entry.Writer, entry.Version);
    }

    private GatewayCaller LogIn(HttpContext context, SignatureV4? signature, ReadOnlyMemory<byte> body)
    {
        var http = context.Request;
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        var caller = signature is null
            ? callers.Anonymous(address)
            : callers.Verify(address, signature.KeyId, secret =>
                signature.IsMadeWith(secret, signature.StringToSign(http, body.Span, time.GetUtcNow())));

        // A page that uses DNS rebinding has no credentials, and its POST has an Origin. SDKs may post to any name.
        if (HttpMethods.IsGet(http.Method)
            && caller.Session == Session.Anonymous
            && !BrowserRules.HasPrivateHost(http)
            && BrowserRules.FindHostRefusal(http, options.AllowedHosts) is { } refusal)
        {
            throw new AwsException("AccessDenied", refusal, 403);
        }

        return caller;
    }

    private AwsException Translate(Exception failure, string requestId)
    {
        switch (failure)
        {
            case AwsException error:
                return error;
            case ClusterLogException error:
                return AwsException.From(error);
            case BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout } error:
                return new("InvalidParameterValue", "The request body arrived too slowly.", error.StatusCode);
            case BadHttpRequestException error:
                return new("InvalidParameterValue", error.Message, error.StatusCode);
            case OperationCanceledException or ObjectDisposedException or IOException:
                return new("ServiceUnavailable", "The connection or session ended during the request.", 503);
            default:
                logger.RequestFailed(requestId, failure);
                return new("InternalError", "The broker's log has the cause.", 500);
        }
    }
}
