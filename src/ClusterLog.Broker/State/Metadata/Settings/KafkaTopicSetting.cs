namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A topic setting as Kafka defines it. It is honored if it has a <see cref="Descriptor"/>. Otherwise it is a hint:
/// validated, stored in <see cref="TopicConfig.KafkaValues"/> and reported back, without any effect. The exception is
/// <see cref="KafkaTopicSettings.Compression"/>, which is stored like a hint and applied to Kafka fetches.
/// </summary>
/// <param name="Name">Kafka's name.</param>
/// <param name="Values">What Kafka accepts.</param>
/// <param name="Default">Kafka's default, or null if it has none. That of an honored setting can differ here.</param>
/// <param name="BrokerName">The broker setting from which Kafka takes the default, if any.</param>
/// <param name="Documentation">What the setting does here.</param>
internal sealed record KafkaTopicSetting(
    string Name, KafkaValueType Values, string? Default, string? BrokerName, string Documentation)
{
    public SettingDescriptor<TopicConfig>? Descriptor { get; } = TopicDescriptors.Table.Find(Name);

    /// <summary>Whether Kafka clients may also use our syntax and ranges, as they could in 0.2.0.</summary>
    public bool AcceptsNativeValues { get; init; }

    /// <summary>Whether Kafka 4 no longer has it. MirrorMaker still copies it from older clusters.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>Whether only Confluent's brokers have it. Apache Kafka rejects the name.</summary>
    public bool IsConfluent { get; init; }
}
