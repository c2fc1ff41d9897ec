using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Shows a subscription's named consumers and their pending records.</summary>
internal static class PendingRoutes
{
    /// <param name="subscription">The group of one subscription's routes.</param>
    public static void Map(IEndpointRouteBuilder subscription)
    {
        subscription.MapGet("/consumers", ListConsumersAsync)
            .Named("listNamedConsumers", "List named consumers with their pending counts and idle times");
        subscription.MapGet("/pending", ListAsync)
            .Named("listPending", "List the records that named consumers hold, by partition and offset");
    }

    private static async Task<Page<ConsumerSummary>> ListConsumersAsync(
        ApiCall call, string subscription, int? limit, string? cursor)
    {
        var partitions = await call.Admin.Pending.DescribeAsync(subscription, call.Aborted);
        return new PageQuery(limit, cursor).Of(ConsumerSummary.Combine(partitions), static one => one.Name);
    }

    private static async Task<Page<Pending>> ListAsync(
        ApiCall call,
        string subscription,
        string? topic,
        int? partition,
        string? consumer,
        int? limit,
        long from = 0,
        int minIdleMs = 0)
    {
        var filter = new PendingFilter
        {
            From = new Offset(from),
            Consumer = consumer,
            IdleMin = TimeSpan.FromMilliseconds(Require.Range(minIdleMs, 0, int.MaxValue, nameof(minIdleMs))),
            RecordsMax = Require.Limit(limit),
        };
        var admin = call.Admin.Pending;
        var partitions = await admin.FindPartitionsAsync(
            subscription, call.Names.Resolve(topic), partition, call.Aborted);
        var records = await admin.ListInAsync(subscription, partitions, filter, call.Aborted);
        return new([.. records.Select(Pending.From)]);
    }

    /// <param name="IsGone">Whether the record was deleted after its delivery.</param>
    internal sealed record Pending(
        string Topic,
        int Partition,
        Offset Offset,
        string Consumer,
        int Deliveries,
        DateTimeOffset DeliveredAt,
        TimeSpan Idle,
        bool IsGone)
    {
        public static Pending From(PendingRecord one) => new(
            one.Partition.Topic,
            one.Partition.Partition,
            one.Offset,
            one.Consumer,
            one.Deliveries,
            one.DeliveredAt,
            one.Idle,
            one.IsGone);
    }
}
