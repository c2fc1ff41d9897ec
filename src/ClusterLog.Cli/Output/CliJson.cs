using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Cli.Output;

/// <summary>
/// The JSON of --output json. The shapes are the records listed here, and nothing else is ever serialised: what scripts
/// depend on changes only where one of these types does. Serialisers are generated, which saves their start-up time.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.Never)]
[JsonSerializable(typeof(TopicJson))]
[JsonSerializable(typeof(TopicListJson))]
[JsonSerializable(typeof(AppliedJson))]
[JsonSerializable(typeof(TopicAlteredJson))]
[JsonSerializable(typeof(TopicTrimmedJson))]
[JsonSerializable(typeof(RecordLogJson))]
[JsonSerializable(typeof(RecordsHiddenJson))]
[JsonSerializable(typeof(DelayResultJson))]
[JsonSerializable(typeof(TopicDeletedJson))]
[JsonSerializable(typeof(MovesJson))]
[JsonSerializable(typeof(TopicResizedJson))]
[JsonSerializable(typeof(PartitionMovedJson))]
[JsonSerializable(typeof(DivergenceJson))]
[JsonSerializable(typeof(ProduceSummaryJson))]
[JsonSerializable(typeof(SpoolSummaryJson))]
[JsonSerializable(typeof(BenchProduceJson))]
[JsonSerializable(typeof(BenchConsumeJson))]
[JsonSerializable(typeof(BenchLatencyJson))]
[JsonSerializable(typeof(BenchGroupJson))]
[JsonSerializable(typeof(BenchWorkJson))]
[JsonSerializable(typeof(StatusJson))]
[JsonSerializable(typeof(DoctorJson))]
[JsonSerializable(typeof(SupportBundleJson))]
[JsonSerializable(typeof(BrokerListJson))]
[JsonSerializable(typeof(BrokerAddJson))]
[JsonSerializable(typeof(BrokerRemovedJson))]
[JsonSerializable(typeof(ConsumerGroupListJson))]
[JsonSerializable(typeof(ConsumerGroupJson))]
[JsonSerializable(typeof(ConsumerGroupDeletedJson))]
[JsonSerializable(typeof(SubscriptionListJson))]
[JsonSerializable(typeof(SubscriptionJson))]
[JsonSerializable(typeof(SubscriptionAlteredJson))]
[JsonSerializable(typeof(PendingListJson))]
[JsonSerializable(typeof(NamedConsumerListJson))]
[JsonSerializable(typeof(PendingRemovedJson))]
[JsonSerializable(typeof(SubscriptionDeletedJson))]
[JsonSerializable(typeof(SubscriptionSoughtJson))]
[JsonSerializable(typeof(WorkEventsJson))]
[JsonSerializable(typeof(WhyJson))]
[JsonSerializable(typeof(QueueChangedJson))]
[JsonSerializable(typeof(PausedJson))]
[JsonSerializable(typeof(GroupPausedJson))]
[JsonSerializable(typeof(QueuePurgedJson))]
[JsonSerializable(typeof(QueueCountJson))]
[JsonSerializable(typeof(QueueListJson))]
[JsonSerializable(typeof(ExchangeListJson))]
[JsonSerializable(typeof(PublishedJson))]
[JsonSerializable(typeof(BindingListJson))]
[JsonSerializable(typeof(SnsTopicListJson))]
[JsonSerializable(typeof(SnsSubscriptionListJson))]
[JsonSerializable(typeof(KinesisStreamListJson))]
[JsonSerializable(typeof(RouteChangedJson))]
[JsonSerializable(typeof(CatalogListJson))]
[JsonSerializable(typeof(DeadLetterListJson))]
[JsonSerializable(typeof(DeadLettersRedrivenJson))]
[JsonSerializable(typeof(DeadLettersPurgedJson))]
[JsonSerializable(typeof(RedriveJobJson))]
[JsonSerializable(typeof(RedriveJobListJson))]
[JsonSerializable(typeof(OffsetChangesJson))]
[JsonSerializable(typeof(OffsetLineJson))]
[JsonSerializable(typeof(SecurityChangeJson))]
[JsonSerializable(typeof(UserListJson))]
[JsonSerializable(typeof(AccessKeyListJson))]
[JsonSerializable(typeof(PushSetJson))]
[JsonSerializable(typeof(PushListJson))]
[JsonSerializable(typeof(SnapshotListJson))]
[JsonSerializable(typeof(RoleListJson))]
[JsonSerializable(typeof(AclListJson))]
[JsonSerializable(typeof(TransactionListJson))]
[JsonSerializable(typeof(ConnectionListJson))]
[JsonSerializable(typeof(ConnectionClosedJson))]
[JsonSerializable(typeof(BackupListJson))]
[JsonSerializable(typeof(BackupsPrunedJson))]
[JsonSerializable(typeof(BackupStatusJson))]
[JsonSerializable(typeof(EncryptionStatusJson))]
[JsonSerializable(typeof(UpgradeStatusJson))]
[JsonSerializable(typeof(QuotaListJson))]
[JsonSerializable(typeof(TenantListJson))]
[JsonSerializable(typeof(TopicsDemotedJson))]
[JsonSerializable(typeof(FailbackJson))]
[JsonSerializable(typeof(List<SavedSchemaJson>))]
[JsonSerializable(typeof(List<LostProgressJson>))]
[JsonSerializable(typeof(LinkListJson))]
[JsonSerializable(typeof(LinkCheckJson))]
[JsonSerializable(typeof(LinkChangedJson))]
[JsonSerializable(typeof(SchemaJson))]
[JsonSerializable(typeof(SchemaVersionJson))]
[JsonSerializable(typeof(ChannelListJson))]
[JsonSerializable(typeof(ChannelMessageJson))]
[JsonSerializable(typeof(ChannelPublishedJson))]
[JsonSerializable(typeof(SchemaListJson))]
[JsonSerializable(typeof(SchemaCheckJson))]
[JsonSerializable(typeof(SchemaDiffJson))]
[JsonSerializable(typeof(SchemaConfigJson))]
[JsonSerializable(typeof(SchemaModeJson))]
[JsonSerializable(typeof(SchemaDeletedJson))]
[JsonSerializable(typeof(ProfileListJson))]
[JsonSerializable(typeof(ProfileFileJson))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class CliJson : JsonSerializerContext
{
    /// <summary>The value as indented JSON with a final newline.</summary>
    public static string Write<T>(T value) => Write(value, Readable.Indented);

    /// <summary>The value as JSON on one line, with a final newline.</summary>
    public static string WriteLine<T>(T value) => Write(value, Readable.Line);

    private static string Write<T>(T value, JsonSerializerContext context)
    {
        var shape = (JsonTypeInfo<T>)context.GetTypeInfo(typeof(T))!;
        return JsonSerializer.Serialize(value, shape) + "\n";
    }

    /// <summary>
    /// With letters of all languages as they are. In a class of its own, since the order in which the two
    /// halves of a partial class initialise their static fields is not defined.
    /// </summary>
    private static class Readable
    {
        public static readonly JsonSerializerContext Indented = Create(isIndented: true);

        public static readonly JsonSerializerContext Line = Create(isIndented: false);

        private static CliJson Create(bool isIndented) => new(new JsonSerializerOptions(Default.Options)
        {
            WriteIndented = isIndented,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        });
    }
}
