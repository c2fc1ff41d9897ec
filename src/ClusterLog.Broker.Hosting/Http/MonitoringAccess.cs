using System.Text.RegularExpressions;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>Keeps the names in metrics and health checks from callers who may not describe them.</summary>
internal static partial class MonitoringAccess
{
    /// <summary>The metrics as the caller may see them. Null if it may not; the response is then complete.</summary>
    public static async Task<string?> ScrapeAsync(HttpContext context, PrometheusExporter metrics)
    {
        var broker = context.RequestServices.GetService<GatewayAccess>();
        var options = broker?.Services.Options.Authorization;
        if (options is { ProtectMetrics: MetricsProtection.All } && await RefuseAsync(context, broker!) is { } error)
        {
            await WriteRefusalAsync(context, error);
            return null;
        }

        var scrape = await metrics.ScrapeAsync(context.RequestAborted);
        if (options is not { ProtectMetrics: MetricsProtection.Tenants, Mode: AuthorizationMode.Enforce })
        {
            return scrape;
        }

        // A failed login still gets the metrics, so that alerts keep working.
        var metadata = broker!.Services.Metadata.Snapshot;
        var hidden = MetricPseudonyms.Apply(scrape, metadata.Security.Tenants, metadata.ClusterId);
        return hidden != scrape && await RefuseAsync(context, broker) is null ? scrape : hidden;
    }

    /// <summary>Probes cannot log in, so they do not learn which partition is lost. The cluster status says.</summary>
    public static string HideNames(string reason, AuthorizationMode? mode) =>
        mode == AuthorizationMode.Enforce ? LostPartition().Replace(reason, "a partition") : reason;

    /// <summary>Null if the caller logs in and has Describe on the cluster.</summary>
    private static async Task<BrokerException?> RefuseAsync(HttpContext context, GatewayAccess broker)
    {
        try
        {
            var address = context.Connection.RemoteIpAddress!;
            address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
            var (user, secret) = HttpCredentials.Parse(context.Request.Headers.Authorization.ToString())
                ?? throw NoLogin();
            var login = broker.Login ?? throw NoLogin();
            var name = (await login.LogInAsync(address, user, secret, context.RequestAborted)).User;
            new AccessCheck(broker.Services, name, address, "Metrics").Access.Cluster(AclOperation.Describe);
            return null;
        }
        catch (BrokerException error)
        {
            return error;
        }
    }

    private static Task WriteRefusalAsync(HttpContext context, BrokerException error)
    {
        context.Response.StatusCode = error.Code == ErrorCode.AccessDenied ? StatusCodes.Status403Forbidden
            : error.IsTransient ? StatusCodes.Status503ServiceUnavailable
            : StatusCodes.Status401Unauthorized;
        context.Response.Headers.WWWAuthenticate = "Basic realm=\"ClusterLog\"";
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(error.Message + "\n", context.RequestAborted);
    }

    private static BrokerException NoLogin() =>
        new(ErrorCode.AuthenticationRequired, "Metrics need Basic or Bearer credentials with Describe on the cluster.");

    [GeneratedRegex(@"(?<=^the only replica of )\S+")]
    private static partial Regex LostPartition();
}
