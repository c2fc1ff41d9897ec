using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Features.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Features.Native;

/// <summary>The APIs with which a link of another cluster reads this one.</summary>
internal static class LinkSourceRoutes
{
    private const int PartitionBytesMin = 1 << 20;

    public static ApiRoute[] Of(SourceService source, FetchService fetch) =>
    [
        ApiRoute.Async<DescribeSourceRequest>(async (request, body) =>
        {
            var view = await source.DescribeAsync(request, body.Patterns, body.Names, body.Groups, body.WithSettings);
            request.Succeed(new DescribeSourceResponse(
                view.ClusterId, view.FirstClusterId, view.Brokers, view.Topics, view.Coordinators, view.Rights));
        }),
        ApiRoute.Inline<FetchSourceRequest>((request, body) =>
            fetch.Fetch(request, PartitionsOf(body), body.MaxWaitMs, minBytes: 1, body.MaxBytes)),
        ApiRoute.Async<ListSourceOffsetsRequest>(async (request, body) =>
        {
            var (offsets, hasMore) = await source.ListOffsetsAsync(request, body.Coordinator, body.Topics, body.After);
            request.Succeed(new ListSourceOffsetsResponse(offsets, hasMore));
        }),
        ApiRoute.Async<ListSourceRangesRequest>(async (request, body) =>
            request.Succeed(new ListSourceRangesResponse(await source.ListRangesAsync(request, body.Partitions)))),
    ];

    private static FetchPartition[] PartitionsOf(FetchSourceRequest body)
    {
        var partitions = new FetchPartition[body.Topics.Sum(static topic => topic.Positions.Count)];

        // Every partition collects this much from memory, although the response takes only MaxBytes in all.
        var bytes = Math.Max(PartitionBytesMin, body.MaxBytes / Math.Max(1, partitions.Length / 4));
        var count = 0;
        foreach (var (topic, id, positions) in body.Topics)
        {
            foreach (var (partition, offset, mark) in positions)
            {
                partitions[count++] = new(topic, partition, offset, bytes) { TopicId = id, Mark = mark };
            }
        }

        return partitions;
    }
}
