using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Responses;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Web.Queues;
using ClusterLog.Web.Sessions;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace ClusterLog.Web.Api;

/// <summary>Middleware that prepares an API request for its handler: names, query, body and the caller's client.</summary>
internal sealed class ApiRequests(
    RequestDelegate next,
    ClientPool pool,
    JsonBodies bodies,
    ResponseBudget responses,
    ILocalBroker broker,
    TimeProvider time)
{
    public Task InvokeAsync(HttpContext context)
    {
        var path = context.Request.Path;
        var isCall = path.StartsWithSegments(ApiSetup.Root) || path.StartsWithSegments(SearchRoutes.DownloadRoot);
        return isCall && context.GetEndpoint() is RouteEndpoint route ? ServeAsync(context, route) : next(context);
    }

    // Kestrel decodes %25 but not %2F, which makes names ambiguous. It also resolves "..", which could turn a DELETE into its parent's.
    private static void DecodeNames(HttpContext context, RoutePattern pattern)
    {
        var raw = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0].Trim('/').Split('/');
        if (raw.Length != pattern.PathSegments.Count)
        {
            throw new ArgumentException("The request target must be a path without '.' or '..' segments.");
        }

        foreach (var (text, segment) in raw.Zip(pattern.PathSegments))
        {
            if (segment.Parts is [RoutePatternParameterPart parameter])
            {
                context.Request.RouteValues[parameter.Name] = Uri.UnescapeDataString(text);
            }
        }
    }

    // An ignored "?dryRun=true" or "?partition=1" would change more than the caller meant.
    private static void CheckQuery(HttpRequest request, RouteEndpoint route)
    {
        var known = route.Metadata.OfType<IParameterBindingMetadata>()
            .Where(one => one.HasTryParse && one.IsOptional && !request.RouteValues.ContainsKey(one.Name)).Select(static one => one.Name);
        var operationId = route.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;
        foreach (var (name, values) in request.Query)
        {
            var forNames = RequestNames.QueryParametersOf(route.RoutePattern.RawText, operationId);
            if (values.Count > 1 || !known.Concat(forNames).Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                throw new ArgumentException(
                    $"The query parameter '{PrintableText.Shorten(name)}' is repeated, or unknown to this route. "
                    + "See /openapi/v1.json.");
            }
        }
    }

    private void AllowLargeRecord(HttpContext context, RouteEndpoint route, GatewayCaller caller)
    {
        if (route.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName == "produce"
            && context.Request.RouteValues["topic"] is string topic
            && broker.MaxRecordBytesOf(topic) is long bytes and > ProtocolLimits.RecordBytesMax
            && broker.Allows(caller, AclResourceType.Topic, topic, AclOperation.Write))
        {
            JsonBodies.AllowRecord(context, bytes);
        }
    }

    private async Task ServeAsync(HttpContext context, RouteEndpoint route)
    {
        context.Response.Headers.CacheControl = "no-store";
        DecodeNames(context, route.RoutePattern);
        CheckQuery(context.Request, route);
        var caller = CallerIdentity.Of(context.User);
        using var counted = HttpConnectionQuota.Admit(context, broker, caller.Session.User);
        var names = RequestNames.Resolve(context.Request, LocalQueueNames.For(broker, caller));
        context.Features.Set(names);
        RequestUses.Report(context, route, broker, caller);
        AllowLargeRecord(context, route, caller);
        await bodies.ReadAsync(context, route.Metadata.GetMetadata<IAcceptsMetadata>());
        using var lease = await pool.RentAsync(caller, context.RequestAborted);
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lease.Ended);
        using var memory = responses.Open(caller.BudgetOwner);
        var call = new ApiCall(lease, time, aborted.Token)
        {
            WasRecovered = broker.WasRecovered,
            Names = names,
            Memory = memory,
        };
        context.Features.Set(call);
        try
        {
            await new ParserThread(context.Request.Body is MemoryStream body ? body.Length : 0);
            await next(context);
        }
        catch (BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status400BadRequest)
        {
            throw new ArgumentException(BindingErrors.Describe(context, route), error);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException && lease.Ended.IsCancellationRequested)
        {
            throw new ClusterLogException(ErrorCode.AuthenticationRequired, "The session ended during the request.")
            {
                IsOutcomeUnknown = !HttpMethods.IsGet(context.Request.Method),
            };
        }
    }
}
