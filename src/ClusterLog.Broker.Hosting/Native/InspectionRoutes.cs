using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The APIs that report on one broker's settings and tiered storage.</summary>
internal static class InspectionRoutes
{
    public static ApiRoute[] Of(BrokerSettingsService settings, TieringService tiering) =>
    [
        ApiRoute.Pooled<DescribeSettingsRequest>((request, _) =>
            request.Succeed(new DescribeSettingsResponse(settings.Describe(request)))),
        ApiRoute.Async<DescribeTieringRequest>(async (request, _) =>
        {
            var (location, topics, failures) = await tiering.DescribeAsync(request);
            request.Succeed(new DescribeTieringResponse(location, topics, failures));
        }),
    ];
}
