using System.Text.Json;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>What a broker serves over HTTP: its health and its metrics.</summary>
internal static class HttpEndpoints
{
    private static readonly string[] ReadMethods = [HttpMethods.Get, HttpMethods.Head];

    public static void Map(IEndpointRouteBuilder application, IBrokerHealth health, PrometheusExporter metrics)
    {
        // These routes skip the middleware of the API and console, and the console's "/" takes precedence.
        var routes = application.MapGroup("");
        routes.ShortCircuit();
        routes.MapMethods("/health/live", ReadMethods, context => WriteHealthAsync(
            context, health, health.IsLive, health.IsLive ? "live" : "failed"));
        routes.MapMethods("/health/ready", ReadMethods, context => WriteHealthAsync(
            context, health, health.IsReady, health.IsReady ? "ready" : "not ready"));
        routes.MapMethods("/metrics", ReadMethods, async context =>
        {
            if (await MonitoringAccess.ScrapeAsync(context, metrics) is { } scrape)
            {
                await WriteTextAsync(context, scrape, PrometheusText.ContentType);
            }
        });
        routes.MapMethods("/", ReadMethods, context => WriteTextAsync(
            context, "ClusterLog broker: /health/live /health/ready /metrics\n", "text/plain; charset=utf-8")).WithOrder(1);
    }

    private static async Task WriteHealthAsync(HttpContext context, IBrokerHealth health, bool isGood, string status)
    {
        var reasons = isGood ? health.Warnings : health.Reasons;
        context.Response.StatusCode = isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "application/json; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        if (HttpMethods.IsHead(context.Request.Method))
        {
            return;
        }

        await using var json = new Utf8JsonWriter(context.Response.BodyWriter);
        json.WriteStartObject();
        json.WriteString("status", status);
        json.WriteStartArray("reasons");
        var mode = context.RequestServices.GetService<GatewayAccess>()?.Services.Options.Authorization.Mode;
        foreach (var reason in reasons)
        {
            json.WriteStringValue(MonitoringAccess.HideNames(reason, mode));
        }

        json.WriteEndArray();
        Write(json, health.Figures);
        json.WriteEndObject();
        await json.FlushAsync(context.RequestAborted);
    }

    private static void Write(Utf8JsonWriter json, HealthFigures? figures)
    {
        if (figures is null)
        {
            return;
        }

        json.WriteStartObject("partitions");
        json.WriteNumber("groups", figures.Groups);
        json.WriteNumber("led", figures.Led);
        json.WriteNumber("withoutLeader", figures.WithoutLeader);
        json.WriteNumber("withoutLeaderSeconds", figures.WithoutLeaderSeconds);
        json.WriteNumber("underReplicated", figures.UnderReplicated);
        json.WriteNumber("catchingUp", figures.CatchingUp);
        json.WriteNumber("failed", figures.Failed);
        json.WriteNumber("lost", figures.Lost);
        json.WriteNumber("followerEntriesBehind", figures.FollowerEntriesBehind);
        json.WriteNumber("followerBytesBehind", figures.FollowerBytesBehind);
        json.WriteEndObject();
    }

    private static Task WriteTextAsync(HttpContext context, string text, string contentType)
    {
        context.Response.ContentType = contentType;
        context.Response.Headers.CacheControl = "no-store";
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.WriteAsync(text, context.RequestAborted);
    }
}
