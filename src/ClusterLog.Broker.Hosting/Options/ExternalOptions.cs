using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>Listeners for clients behind NAT or a load balancer. They differ from the main ones only in the addresses that they advertise.</summary>
internal sealed class ExternalOptions
{
    [Setting("Second listen address, for clients behind NAT or a load balancer.",
        Of = "Listen", DefaultText = "no listener")]
    [Setting("Addresses of all brokers, as advertised on External.Client.Listen.", Of = "Advertised")]
    public ExternalListenerOptions Client { get; } = new();

    [Setting("Second listen address, for Kafka clients behind NAT or a load balancer.",
        Of = "Listen", DefaultText = "no listener")]
    [Setting("Addresses of all brokers, as advertised on External.Kafka.Listen.", Of = "Advertised")]
    public ExternalListenerOptions Kafka { get; } = new();

    internal IEnumerable<ExternalListenerOptions> Enabled => new[] { Client, Kafka }.Where(static one => one.Listen is not null);

    public static IEnumerable<OptionRule> Rules() =>
    [
        .. RulesOf("External.Client", o => o.External.Client),
        .. RulesOf("External.Kafka", o => o.External.Kafka),
        new("External.Kafka.Listen", o => $"{o.External.Kafka.Listen}", _ => "nothing, unless Kafka.Listen is set",
            o => o.External.Kafka.Listen is null || o.Kafka.Listen is not null),
    ];

    private static OptionRule[] RulesOf(string path, Func<BrokerOptions, ExternalListenerOptions> get) =>
    [
        ListenerList.Unique($"{path}.Listen", o => get(o).Listen),
        new($"{path}.Advertised", o => $"\"{get(o).Advertised}\"", _ => $"{AddressMap.Form}, covering this broker and the founders",
            o => get(o).Listen is null || (AddressMap.Parse(get(o).Advertised) is { } map
                && o.Cluster.Select(static founder => founder.BrokerId).Append(o.BrokerId).All(id => map.Find(id) is not null))),
    ];
}

/// <summary>The external listener of one protocol.</summary>
internal sealed class ExternalListenerOptions
{
    /// <summary>Null, the default, turns the listener off.</summary>
    public ListenAddress? Listen { get; set; }

    /// <summary>The text of an <see cref="AddressMap"/>. The same on every broker.</summary>
    public string Advertised { get; set; } = string.Empty;
}
