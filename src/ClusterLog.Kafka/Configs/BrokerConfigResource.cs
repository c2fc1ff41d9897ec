using System.Globalization;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Configs;

/// <summary>A broker's settings, or under the empty name those that were set for all at run time.</summary>
internal sealed class BrokerConfigResource(ClientServices services) : IConfigResource
{
    private readonly BrokerService _brokers = new(services);
    private readonly BrokerThrottleService _throttles = new(services);

    public ConfigResourceType Type => ConfigResourceType.Broker;

    public static IEnumerable<string> BrokerNames(ClientServices services)
    {
        services.RequireCaughtUp();
        return services.Metadata.Snapshot.Brokers.Keys.Select(static id => ConfigDescription.Text(id));
    }

    /// <summary>Only a broker itself knows its settings, so clients must send the request to it.</summary>
    public static void RequireOwn(string name, int brokerId)
    {
        if (IdOf(name) != brokerId)
        {
            throw new KafkaErrorException(
                KafkaError.InvalidRequest, $"Expected broker id {brokerId}; found '{PrintableText.Shorten(name)}'.");
        }
    }

    public KafkaError ErrorOf(ErrorCode code) => KafkaErrors.OfCluster(code);

    public Task<ConfigDescription[]> DescribeAsync(KafkaCall call, string name)
    {
        var options = _brokers.ReadOptions(call);
        if (name.Length == 0)
        {
            return Task.FromResult<ConfigDescription[]>([.. Dynamic(broker: null)]);
        }

        RequireOwn(name, options.BrokerId);
        var defaults = BrokerConfigs.Of(services)
            .Select(static one => one with { IsReadOnly = !DynamicBrokerSettings.All.ContainsKey(one.Name) });
        return Task.FromResult(Dynamic(options.BrokerId).UnionBy(defaults, static one => one.Name).ToArray());
    }

    public Task AlterAsync(KafkaCall call, string name, ConfigEdit edit)
    {
        var settings = edit.Resetting(DynamicBrokerSettings.All.Keys).Resolve(static _ => null);
        return _throttles.AlterAsync(
            call, IdOf(name), [.. settings.Select(static one => (one.Name, one.Value))], edit.ValidateOnly);
    }

    public Task<IEnumerable<string>> ListAsync(KafkaCall call) => Task.FromResult(BrokerNames(services));

    private static int? IdOf(string name) => name.Length == 0 ? null
        : int.TryParse(name, CultureInfo.InvariantCulture, out var id) ? id
        : throw new KafkaErrorException(
            KafkaError.InvalidRequest, $"A broker id must be a whole number; found '{PrintableText.Shorten(name)}'.");

    private IEnumerable<ConfigDescription> Dynamic(int? broker)
    {
        var snapshot = services.Metadata.Snapshot;
        foreach (var (name, allowed) in DynamicBrokerSettings.All)
        {
            var own = broker is null ? [] : Find(broker, ConfigSource.DynamicBroker);
            ConfigSynonym[] values = [.. own, .. Find(null, ConfigSource.DynamicDefault)];
            if (values is [var first, .. var rest])
            {
                yield return new(name, first.Value, first.Source, allowed.Type) { Fallbacks = rest };
            }

            ConfigSynonym[] Find(int? owner, ConfigSource source) =>
                BrokerThrottles.Find(snapshot, owner, name) is { } text ? [new(name, text, source)] : [];
        }
    }
}
