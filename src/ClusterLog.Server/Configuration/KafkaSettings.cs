namespace ClusterLog.Server.Configuration;

/// <summary>The settings of the Kafka listener.</summary>
internal static class KafkaSettings
{
    public static IEnumerable<Setting> All() =>
    [
        Setting.Address("Kafka.Listen", "--kafka-listen", "Listen address for Kafka clients. Set it on every broker.",
            o => o.Kafka.Listen, (o, v) => o.Kafka.Listen = v) with { DefaultText = "no listener" },
        Setting.Address("Kafka.Advertised", "--kafka-advertise", "Address advertised to Kafka clients.",
            o => o.Kafka.Advertised, (o, v) => o.Kafka.Advertised = v) with { DefaultText = "Kafka.Listen" },
        Setting.Flag("Kafka.AutoCreateTopics", "Create a topic when a Kafka client first uses it.",
            o => o.Kafka.AutoCreateTopics, (o, v) => o.Kafka.AutoCreateTopics = v),
        Setting.Flag("Kafka.CompressFetches",
            "Send compressed batches to Kafka consumers. Turn it off if a consumer lacks a codec.",
            o => o.Kafka.CompressFetches, (o, v) => o.Kafka.CompressFetches = v),
    ];
}
