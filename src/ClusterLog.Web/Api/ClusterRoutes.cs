using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Cluster status, brokers and moves.</summary>
internal static class ClusterRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var cluster = api.MapGroup("").WithTags("Cluster");
        cluster.MapGet("/cluster", DescribeAsync).Named("describeCluster", "Get the brokers' health and partition totals");
        cluster.MapList("/partitions", ListPartitionsAsync, static one => $"{one.Topic} {one.Partition:D10}")
            .Named("listPartitions", "List partitions with their leaders and replica lag");
        cluster.MapList("/brokers", static call => call.Admin.ListBrokersAsync(call.Aborted), static one => $"{one.Id.Value:D10}")
            .Named("listBrokers", "List brokers");
        cluster.MapPut("/brokers/{broker}/drain", static (ApiCall call, int broker) => call.Admin.DrainBrokerAsync(new(broker), call.Aborted).NoContentAsync())
            .Named("drainBroker", "Start moving all replicas off a broker");
        cluster.MapDelete("/brokers/{broker}/drain", static (ApiCall call, int broker) => call.Admin.UndrainBrokerAsync(new(broker), call.Aborted).NoContentAsync())
            .Named("undrainBroker", "Stop draining a broker");
        cluster.MapDelete("/brokers/{broker}", static (ApiCall call, int broker) => call.Admin.RemoveBrokerAsync(new(broker), call.Aborted).NoContentAsync())
            .Named("removeBroker", "Remove a drained broker");
        cluster.MapList("/moves", static call => call.Admin.ListMovesAsync(call.Aborted), static one => $"{one.Partition.Topic} {one.Partition.Partition:D10}")
            .Named("listMoves", "List moves in progress");
        cluster.MapPost("/rebalance", RebalanceAsync)
            .Named("rebalance", "Spread replicas evenly, or preview the moves");
    }

    private static async Task<ClusterJson> DescribeAsync(ApiCall call)
    {
        var status = await call.Admin.GetClusterStatusAsync(call.Aborted);
        return new(status.ClusterId, status.UniqueId, status.ControllerId, status.Brokers, status.Totals);
    }

    private static async Task<IReadOnlyList<GroupStatus>> ListPartitionsAsync(ApiCall call) =>
        [.. (await call.Admin.GetClusterStatusAsync(call.Aborted)).Groups.Where(static group => group.Topic is not null)];

    private static async Task<RebalancePage> RebalanceAsync(ApiCall call, RebalanceBody body) => new(
        await call.Admin.RebalanceAsync(!body.DryRun, call.Aborted),
        Admin.SkippedByRebalance(await call.Admin.ListBrokersAsync(call.Aborted)));

    /// <param name="SkippedBrokers">Unreachable brokers, which the plan leaves out.</param>
    internal sealed record RebalancePage(
        IReadOnlyList<PartitionMove> Items, BrokerId[] SkippedBrokers, string? Next = null);

    internal sealed record ClusterJson(string Name, string? UniqueId, BrokerId? ControllerId, IReadOnlyList<BrokerStatus> Brokers, ClusterTotals Totals);

    internal sealed record RebalanceBody(bool DryRun);
}
