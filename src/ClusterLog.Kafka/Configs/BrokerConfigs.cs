using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Configs;

/// <summary>This broker's options and fixed behavior, under the names of Kafka's broker settings.</summary>
internal static class BrokerConfigs
{
    /// <summary>Kafka 4 has no such setting, but user interfaces still take the broker's version from it.</summary>
    private const string ProtocolVersion = "4.2-IV0";

    public static IEnumerable<ConfigDescription> Of(ClientServices services) =>
    [
        .. Identity(services),
        .. Topics(services.Options, Math.Max(1, services.Metadata.Snapshot.Brokers.Count)),
        .. Clients(services.Options),
    ];

    private static ConfigDescription[] Identity(ClientServices services)
    {
        var options = services.Options;
        var protocol = (options.Authentication.Mode, options.ClientTls) switch
        {
            (AuthenticationMode.Off, TlsMode.Off) => "PLAINTEXT",
            (AuthenticationMode.Off, _) => "SSL",
            (_, TlsMode.Off) => "SASL_PLAINTEXT",
            _ => "SASL_SSL",
        };
        var advertised = ClusterLookup.AddressOf(services, options.BrokerId)
            ?? options.Kafka.Advertised
            ?? options.Kafka.Listen;
        var isVoter = services.Metadata.Snapshot is var snapshot
            && (snapshot.ClusterId == 0 || snapshot.MetadataVoters.Contains(options.BrokerId));
        var directories = string.Join(',', options.DataDirectories.Select(static path => Path.GetFullPath(path)));
        return
        [
            Number("broker.id", options.BrokerId, "BrokerId"),
            Number("node.id", options.BrokerId, "BrokerId"),
            Option("broker.rack", options.Rack.Length > 0 ? options.Rack : null, ConfigType.String, "Rack"),
            Fixed("process.roles", isVoter ? "broker,controller" : "broker", ConfigType.List),
            Fixed("inter.broker.protocol.version", ProtocolVersion, ConfigType.String),
            Option("listeners", $"{protocol}://{options.Kafka.Listen}", ConfigType.List, "Kafka.Listen"),
            Option("advertised.listeners", $"{protocol}://{advertised}", ConfigType.List, "Kafka.Advertised"),
            Fixed("listener.security.protocol.map", $"{protocol}:{protocol}", ConfigType.String),
            Option("log.dirs", directories, ConfigType.List, "DataDirectory"),
            Flag("remote.log.storage.system.enable", options.TieredStorage.Location != "", "TieredStorage.Location"),
        ];
    }

    private static ConfigDescription[] Topics(CoreOptions options, int brokers)
    {
        var replicas = Math.Min(options.Topics.ReplicasDefault, brokers);
        var internalReplicas = Math.Min(InternalTopics.ReplicasMax, brokers);
        return
        [
            Flag("auto.create.topics.enable", options.Kafka.AutoCreateTopics, "Kafka.AutoCreateTopics"),
            Number("num.partitions", options.Topics.PartitionsDefault, "Topics.PartitionsDefault"),
            Number("default.replication.factor", replicas, "Topics.ReplicasDefault"),
            Number("offsets.topic.num.partitions", options.Groups.Coordinators, "Groups.Coordinators"),
            Fixed("offsets.topic.replication.factor", $"{internalReplicas}", ConfigType.Short),
            Fixed("transaction.state.log.replication.factor", $"{internalReplicas}", ConfigType.Short),
            Fixed("transaction.state.log.min.isr", $"{KafkaTopicSettings.Majority(internalReplicas)}", ConfigType.Int),
            Fixed("delete.topic.enable", "true", ConfigType.Boolean),
            Fixed("log.cleaner.enable", "true", ConfigType.Boolean),
            Fixed("log.retention.hours", "-1", ConfigType.Int),
            Fixed("log.retention.minutes", "-1", ConfigType.Int),
            .. from setting in KafkaTopicSettings.All
               where setting.BrokerName is not null
               let value = TopicConfigs.DefaultOf(setting, replicas, options)
               select Fixed(setting.BrokerName!, value, setting.Values.Type) with
               {
                   Documentation = $"The default of the topic setting {setting.Name}.",
               },
        ];
    }

    private static ConfigDescription[] Clients(CoreOptions options)
    {
        var (limits, groups) = (options.Limits, options.Groups);
        var retentionMinutes = (long)groups.OffsetsRetention.TotalMinutes;
        return
        [
            Number("socket.request.max.bytes", limits.LargeFrameBytesMax, "Limits.FrameBytesMax"),
            Number("fetch.max.bytes", limits.FetchBytesMax, "Limits.FetchBytesMax"),
            Number("max.connections", limits.ConnectionsMax, "Limits.ConnectionsMax"),
            Time("connections.max.idle.ms", limits.IdleTimeout, "Limits.IdleTimeout") with { Type = ConfigType.Long },
            Time("transaction.max.timeout.ms", limits.TransactionTimeoutMax, "Limits.TransactionTimeoutMax"),
            Number("offsets.retention.minutes", retentionMinutes, "Groups.OffsetsRetention"),
            Number("group.max.size", groups.MembersMax, "Groups.MembersMax"),
            Time("group.min.session.timeout.ms", groups.SessionMin, "Groups.SessionMin"),
            Time("group.max.session.timeout.ms", groups.SessionMax, "Groups.SessionMax"),
            Time("group.initial.rebalance.delay.ms", groups.KafkaInitialDelay, "Groups.KafkaInitialDelay"),
            Time("group.consumer.session.timeout.ms", groups.KafkaSession, "Groups.KafkaSession"),
        ];
    }

    private static ConfigDescription Time(string name, TimeSpan value, string option) =>
        Number(name, (long)value.TotalMilliseconds, option);

    private static ConfigDescription Number(string name, long value, string option) =>
        Option(name, ConfigDescription.Text(int.CreateSaturating(value)), ConfigType.Int, option);

    private static ConfigDescription Flag(string name, bool value, string option) =>
        Option(name, value ? "true" : "false", ConfigType.Boolean, option);

    private static ConfigDescription Option(string name, string? value, ConfigType type, string option) =>
        new(name, value, ConfigSource.Broker, type)
        {
            IsReadOnly = true,
            Documentation = $"Follows the ClusterLog setting {option}.",
        };

    private static ConfigDescription Fixed(string name, string? value, ConfigType type) =>
        new(name, value, ConfigSource.Default, type)
        {
            IsReadOnly = true,
            Documentation = "Describes what the broker does. It cannot be set.",
        };
}
