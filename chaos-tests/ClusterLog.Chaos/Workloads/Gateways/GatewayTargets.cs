using System.Net.Security;
using ClusterLog.Chaos.Brokers;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>The gateways of a run. Trust is null, and the credentials are ignored, unless the cluster is secure.</summary>
internal sealed record GatewayTargets(IReadOnlyList<BrokerPlace> Brokers, SslClientAuthenticationOptions? Trust, string Password, AccessKey Key)
{
    public static async Task<GatewayTargets> CreateAsync(Cluster cluster, CancellationToken cancellationToken) => cluster.UsesTls
        ? new(cluster.Places, cluster.Security.Trust(), cluster.Security.WorkloadPassword,
            await cluster.Admin.Security.CreateAccessKeyAsync(ClusterSecurity.Workload, cancellationToken))
        : new(cluster.Places, null, "unused", new("unused", ClusterSecurity.Workload, "unused"));
}
