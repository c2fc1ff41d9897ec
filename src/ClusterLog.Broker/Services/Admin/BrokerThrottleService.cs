using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Changes the throttles and the other <see cref="DynamicBrokerSettings"/>.</summary>
internal sealed class BrokerThrottleService(ClientServices services)
{
    private readonly CatalogService _catalog = new(services);

    /// <param name="request">Needs AlterConfigs on the cluster.</param>
    /// <param name="broker">Null for the cluster's default.</param>
    /// <param name="settings">A null value removes a setting. Removing one that cannot be set does nothing.</param>
    /// <param name="validateOnly">Whether to stop before the change.</param>
    public async Task AlterAsync(
        ServiceRequest request, int? broker, IReadOnlyList<(string Name, string? Value)> settings, bool validateOnly)
    {
        request.Access.Cluster(AclOperation.AlterConfigs);
        services.RequireCaughtUp();
        var problem = broker is { } id && !services.Metadata.Snapshot.Brokers.ContainsKey(id)
            ? $"Broker {id} does not exist"
            : settings.Select(Refuse).FirstOrDefault(static found => found is not null);
        if (problem is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"{problem}.");
        }

        var known = settings.Where(static setting => DynamicBrokerSettings.All.ContainsKey(setting.Name)).ToList();
        if (validateOnly || known.Count == 0)
        {
            return;
        }

        request.AuditChange(
            broker is null ? "cluster" : $"broker:{broker}",
            "set " + string.Join(", ", known.Select(static one => $"{one.Name}={one.Value?.Trim() ?? "default"}")));
        var changes = known
            .Select(setting => BrokerThrottles.Change(broker, setting.Name, setting.Value))
            .Select(change => change with { Entry = CatalogService.Stamp(request, change.Entry) });
        var command = new AlterCatalogCommand(SecurityChange.NewId(), [.. changes]);
        await _catalog.CommitAsync(request, command, timeoutMs: 0);
    }

    private static string? Refuse((string Name, string? Value) setting) => setting switch
    {
        (_, null) => null,
        var (name, value) when DynamicBrokerSettings.All.TryGetValue(name, out var type) => type.Refuse(name, value),
        _ => $"The broker setting '{PrintableText.Shorten(setting.Name)}' cannot be changed at run time. Set it on "
            + "the topics, or in the broker's configuration",
    };
}
