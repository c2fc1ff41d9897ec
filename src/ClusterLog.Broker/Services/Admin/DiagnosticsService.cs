using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Reads this broker's part of a support bundle.</summary>
internal sealed class DiagnosticsService(ClientServices services)
{
    public async Task<(string Metrics, string Log)> ReadAsync(ServiceRequest request)
    {
        // Both name the resources and users of every tenant, so the right to describe the cluster is not enough.
        request.Access.Cluster(AclOperation.Alter);
        var metrics = services.Exporter is { } exporter ? await exporter.ScrapeAsync(CancellationToken.None) : "";
        return (metrics, services.Options.ReadRecentLog?.Invoke() ?? "");
    }
}
