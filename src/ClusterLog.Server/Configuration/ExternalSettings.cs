using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Server.Configuration;

/// <summary>The settings of the listeners for clients on another network.</summary>
internal static class ExternalSettings
{
    public static IEnumerable<Setting> All() =>
        [.. Of("External.Client", "clients", o => o.External.Client), .. Of("External.Kafka", "Kafka clients", o => o.External.Kafka)];

    private static Setting[] Of(string path, string clients, Func<BrokerOptions, ExternalListenerOptions> get) =>
    [
        Setting.Address($"{path}.Listen", null, $"Second listen address, for {clients} behind NAT or a load balancer.",
            o => get(o).Listen, (o, v) => get(o).Listen = v) with { DefaultText = "no listener" },
        Setting.Text($"{path}.Advertised", null, $"Addresses of all brokers, as advertised on {path}.Listen.",
            o => get(o).Advertised, (o, v) => get(o).Advertised = v),
    ];
}
