using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The topic settings for schema validation. Kafka clients know them by Confluent's names.</summary>
internal static class SchemaDescriptors
{
    private const string Package = "io.confluent.kafka.serializers.subject.";

    private static readonly (string Text, SubjectStrategy Value, string Class)[] Strategies =
    [
        ("topic", SubjectStrategy.Topic, Package + "TopicNameStrategy"),
        ("record", SubjectStrategy.Record, Package + "RecordNameStrategy"),
        ("topic-record", SubjectStrategy.TopicRecord, Package + "TopicRecordNameStrategy"),
    ];

    public static readonly Setting<TopicConfig, SchemaValidation> ValueValidation = Validation(
        TopicSetting.SchemaValidation,
        "confluent.value.schema.validation",
        config => config.ValueValidation,
        (config, value) => config with { ValueValidation = value });

    public static readonly Setting<TopicConfig, SubjectStrategy> ValueSubject = Subject(
        TopicSetting.SchemaSubject,
        "confluent.value.subject.name.strategy",
        config => config.ValueSubject,
        (config, value) => config with { ValueSubject = value });

    public static readonly Setting<TopicConfig, SchemaValidation> KeyValidation = Validation(
        TopicSetting.KeySchemaValidation,
        "confluent.key.schema.validation",
        config => config.KeyValidation,
        (config, value) => config with { KeyValidation = value });

    public static readonly Setting<TopicConfig, SubjectStrategy> KeySubject = Subject(
        TopicSetting.KeySchemaSubject,
        "confluent.key.subject.name.strategy",
        config => config.KeySubject,
        (config, value) => config with { KeySubject = value });

    /// <summary>Confluent's names of the subject strategies, the default first.</summary>
    public static string[] StrategyClasses => Array.ConvertAll(Strategies, static one => one.Class);

    private static Setting<TopicConfig, SchemaValidation> Validation(
        string name,
        string kafkaName,
        Func<TopicConfig, SchemaValidation> get,
        Func<TopicConfig, SchemaValidation, TopicConfig> set)
    {
        var type = new ChoiceType<SchemaValidation>(
            ("off", SchemaValidation.Off), ("id", SchemaValidation.Id), ("payload", SchemaValidation.Payload));
        return new(name, type, get, set)
        {
            Level = FeatureLevel.Schemas,

            // Payload is not shown as true: a tool that writes back what it has read would weaken it.
            Kafka = new(kafkaName)
            {
                Normalize = text => text switch { "false" => "off", "true" => "id", _ => text },
                Describe = text => text switch { "off" => "false", "id" => "true", _ => text },
            },
            IsListed = config => get(config) != SchemaValidation.Off,
        };
    }

    private static Setting<TopicConfig, SubjectStrategy> Subject(
        string name,
        string kafkaName,
        Func<TopicConfig, SubjectStrategy> get,
        Func<TopicConfig, SubjectStrategy, TopicConfig> set)
    {
        var type = new ChoiceType<SubjectStrategy>(Array.ConvertAll(Strategies, static one => (one.Text, one.Value)));
        return new(name, type, get, set)
        {
            Level = FeatureLevel.Schemas,
            Kafka = new(kafkaName)
            {
                Normalize = text =>
                    Array.Find(Strategies, one => one.Class.Equals(text, StringComparison.OrdinalIgnoreCase)).Text
                    ?? text,
                Describe = text => Array.Find(Strategies, one => one.Text == text).Class,
            },
            IsListed = config => get(config) != SubjectStrategy.Topic,
        };
    }
}
