using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Changes <see cref="BrokerThrottles"/>, the only broker settings that can change at run time.</summary>
internal sealed class BrokerThrottleService(ClientServices services)
{
    private static readonly KafkaValueType Rate = KafkaValueType.Long(min: 0);

    private readonly CatalogService _catalog = new(services);

    /// <param name="request">Needs AlterConfigs on the cluster.</param>
    /// <param name="broker">Null for the cluster's default.</param>
    /// <param name="settings">A null value removes a setting. Removing any other than a throttle does nothing.</param>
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

        var rates = settings
            .Where(static setting => BrokerThrottles.Names.Contains(setting.Name))
            .Select(static setting => (setting.Name, Value: Rate.Normalize(setting.Value ?? "")))
            .ToList();
        if (validateOnly || rates.Count == 0)
        {
            return;
        }

        request.AuditChange(
            broker is null ? "cluster" : $"broker:{broker}",
            "set " + string.Join(", ", rates.Select(static rate => $"{rate.Name}={rate.Value ?? "default"}")));
        var changes = rates
            .Select(rate => BrokerThrottles.Change(broker, rate.Name, rate.Value))
            .Select(change => change with { Entry = CatalogService.Stamp(request, change.Entry) });
        var command = new AlterCatalogCommand(SecurityChange.NewId(), [.. changes]);
        await _catalog.CommitAsync(request, command, timeoutMs: 0);
    }

    private static string? Refuse((string Name, string? Value) setting) => setting switch
    {
        (_, null) => null,
        var (name, value) when BrokerThrottles.Names.Contains(name) => Rate.Refuse(name, value),
        _ => $"The broker setting '{PrintableText.Shorten(setting.Name)}' cannot be changed at run time. Set it on "
            + "the topics, or in the broker's configuration",
    };
}
