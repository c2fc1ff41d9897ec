using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services;
using ClusterLog.Features.Forwarding;
using ClusterLog.Features.Native;
using ClusterLog.Features.Routes;
using ClusterLog.Features.Validation;

namespace ClusterLog.Features;

/// <summary>What a host registers with each of its brokers.</summary>
internal static class BrokerFeatures
{
    public static IReadOnlyList<BrokerFeature> All { get; } =
    [
        new(AddSchemas),
        new(AddLinks),
        new(AddBackups),
        new(AddRoutes) { CreateJob = (services, box, courier, logs) => new LetterParts(services, box, courier, logs) },
    ];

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

    private static IEnumerable<ApiRoute> AddRoutes(ClientServices services)
    {
        services.CatalogRules = new GatewayCatalogRules();
        return [PublishRoutes.Of(services)];
    }
}
