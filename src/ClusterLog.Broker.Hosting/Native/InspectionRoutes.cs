using System.Text;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The APIs that report on one broker's settings, tiered storage, metrics and log.</summary>
internal static class InspectionRoutes
{
    public static ApiRoute[] Of(
        BrokerSettingsService settings, TieringService tiering, DiagnosticsService diagnostics) =>
    [
        ApiRoute.Pooled<DescribeSettingsRequest>((request, _) =>
            request.Succeed(new DescribeSettingsResponse(settings.Describe(request)))),
        ApiRoute.Async<DescribeTieringRequest>(async (request, _) =>
        {
            var (location, topics, failures) = await tiering.DescribeAsync(request);
            request.Succeed(new DescribeTieringResponse(location, topics, failures));
        }),
        ApiRoute.Async<ReadDiagnosticsRequest>(async (request, _) =>
        {
            var (metrics, log) = await diagnostics.ReadAsync(request);
            request.Succeed(new ReadDiagnosticsResponse(Encoding.UTF8.GetBytes(metrics), Encoding.UTF8.GetBytes(log)));
        }),
    ];
}
