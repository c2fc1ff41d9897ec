using ClusterLog.Broker.Native;
using ClusterLog.Broker.Services;
using ClusterLog.Features.Native;
using ClusterLog.Features.Validation;

namespace ClusterLog.Features;

/// <summary>What a host registers with each of its brokers.</summary>
internal static class BrokerFeatures
{
    public static IReadOnlyList<BrokerFeature> All { get; } = [AddSchemas, AddLinks, AddBackups];

    private static IEnumerable<ApiRoute> AddSchemas(ClientServices services)
    {
        services.Validator = new SchemaValidator(services);
        return [.. SchemaRoutes.Of(new(services))];
    }

    private static IEnumerable<ApiRoute> AddLinks(ClientServices services) =>
    [
        .. LinkRoutes.Of(new(services), new(services)),
        .. LinkSourceRoutes.Of(new(services), new(services)),
        .. QueueSourceRoutes.Of(new(services)),
    ];

    private static IEnumerable<ApiRoute> AddBackups(ClientServices services) =>
        [.. BackupRoutes.Of(new(services), new(services), new(services))];
}
