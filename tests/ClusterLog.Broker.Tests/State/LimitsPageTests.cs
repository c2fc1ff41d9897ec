using System.Globalization;
using System.Reflection;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.Services.Logs;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Features.Links;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State;

public sealed class LimitsPageTests
{
    private const int MiB = 1 << 20;

    private static readonly Dictionary<string, long> Limits = new()
    {
        ["`Limits.RecordBytesMax`"] = new LimitOptions().RecordBytesMax,
        ["Highest `max.record.bytes`"] = Protocol.ProtocolLimits.LargeRecordBytesMax,
        ["A Kafka record after decompression"] = Protocol.ProtocolLimits.LargeRecordBytesMax,
        ["Idempotent producers per partition"] = ProducerTable.ProducersMax,
        ["`Limits.ProducerBytesMax`"] = new LimitOptions().ProducerBytesMax,
        ["Remembered batches per producer"] = ProducerState.BatchesRemembered,
        ["Producers per partition with remembered large batches"] = ProducerTable.LargeProducersMax,
        ["`Limits.MessageIdsInMemoryMax`"] = new LimitOptions().MessageIdsInMemoryMax,
        ["`Limits.MessageIdsMax`"] = new LimitOptions().MessageIdsMax,
        ["Transactional ids in use per coordinator"] = TransactionTable.IdsMax,
        ["Archived transactional ids per coordinator"] = IdArchive.SizeFactor * TransactionTable.IdsMax,
        ["Participants per transaction"] = TransactionTable.ParticipantsMax,
        ["Participants beyond each transaction's first thousand, per coordinator"] =
            TransactionTable.SharedParticipantsMax,
        ["Open transactions per partition or group coordinator"] = ParticipantLedger<PendingRecords>.OpenMax,
        ["Producers per participant whose last transaction is remembered"] =
            Private(typeof(ParticipantLedger<PendingRecords>), "EndedMax"),
        ["Aborted or pending offset ranges per partition"] = PartitionTransactions.RangesMax,
        ["`Groups.GroupsMax`"] = new GroupOptions().GroupsMax,
        ["`Groups.MembersMax`"] = new GroupOptions().MembersMax,
        ["`Groups.OffsetsMax`"] = new GroupOptions().OffsetsMax,
        ["`Limits.PeerFrameBytesMax`"] = new LimitOptions().PeerFrameBytesMax,
        ["Departed members remembered per group"] = ConsumerGroup.DepartedMax,
        ["`Limits.QueueRecordsMax`"] = new LimitOptions().QueueRecordsMax,
        ["Pending records per partition"] = PendingBudget.RecordsPerLease * new LimitOptions().QueueRecordsMax,
        ["Named consumers per partition"] = new LimitOptions().QueueRecordsMax / PendingBudget.LeasesPerConsumer,
        ["Name of a consumer"] = Protocol.Messages.PendingLimits.ConsumerNameBytesMax,
        ["Pending records per request"] = Protocol.Messages.PendingLimits.RecordsPerRequestMax,
        ["Results remembered for retries, per partition"] =
            new LimitOptions().QueueRecordsMax / Private(typeof(PendingBudget), "LeasesPerReceipt"),
        ["Sorted records waiting per subscription and partition"] = PartitionQueue.AsideMax,
        ["Keys that a partition holds back one by one after a growth"] = HeldKeys.Max,
        ["Ranges of deleted records per partition"] = FreedOffsets.RangesMax,
        ["Ranges of markers and aborted records that counts leave out, per partition"] = EmptyOffsets.RangesMax,
        ["Ranges of hidden records per partition"] = HiddenOffsets.RangesMax,
        ["Records, offsets or ids in one request or response"] = LogReadService.CountMax,
        ["Wait of reads and trims for one open transaction"] = TransactionWait.WaitMsMax,
        ["Blocks of 4,096 offsets with cancelled records, per partition"] = ChangedDelays.CancelledChunksMax,
        ["Rescheduled records per partition"] = ChangedDelays.DueTimesMax,
        ["Log that one request searches for a message id"] = DelayService.SearchedBytesMax,
        ["Ranges of delayed records per partition"] = DelayedRanges.RangesMax,
        ["Append time marks per partition"] = AppendTimes.MarksMax,
        ["Tiered objects per partition"] = RemoteManifest.SegmentsMax,
        ["Backups holding a partition"] = BackupHolds.CountMax,
        ["`Topics.TopicsMax`"] = new TopicOptions().TopicsMax,
        ["`Topics.ReplicasPerBrokerMax`"] = new TopicOptions().ReplicasPerBrokerMax,
        ["`Topics.PartitionsPerTopicMax`"] = new TopicOptions().PartitionsPerTopicMax,
        ["Partitions per topic, whatever the setting"] = MetadataLimits.PartitionsPerTopicMax,
        ["Replicas per partition"] = MetadataLimits.ReplicasMax,
        ["Subscriptions per topic"] = MetadataLimits.SubscriptionsPerTopicMax,
        ["Catalog size"] = CatalogRules.BytesMax,
        ["Kinesis consumers per stream"] = Protocol.Routing.KinesisDefinition.ConsumersMax,
        ["Users"] = SecurityLimits.UsersMax,
        ["Roles per user"] = SecurityLimits.RolesPerUserMax,
        ["Tenants"] = SecurityLimits.TenantsMax,
        ["Access keys"] = SecurityLimits.AccessKeysMax,
        ["ACLs"] = SecurityLimits.AclsMax,
        ["Quotas"] = SecurityLimits.QuotasMax,
        ["Highest broker id"] = Private(typeof(BrokerOptionsValidator), "BrokerIdMax"),
        ["Size of the registry"] = SchemaStoreLimits.BytesMax,
        ["Versions per subject, including soft-deleted ones"] = SchemaStoreLimits.VersionsMax,
        ["Name of a subject or reference"] = SchemaStoreLimits.NameBytesMax,
        ["Text of a schema"] = SchemaLimits.SchemaBytesMax,
        ["Text of a schema with all that it references"] = SchemaLimits.ResolvedBytesMax,
        ["Tokens of a schema in a request, with its references"] = SchemaLimits.TokensMax,
        ["The same for Avro"] = SchemaLimits.AvroTokensMax,
        ["Metadata of a schema"] = SchemaStoreLimits.MetadataBytesMax,
        ["Schemas that one references, directly or not"] = SchemaLimits.ReferencesMax,
        ["Chain of references"] = SchemaLimits.ReferenceDepthMax,
        ["Nesting in a schema's text"] = SchemaLimits.SchemaDepthMax,
        ["Nesting in a key or value"] = SchemaLimits.PayloadDepthMax,
        ["Pattern matching for one JSON value"] = (long)SchemaLimits.PatternTimeMax.TotalMilliseconds,
        ["Key or value to decode, or JSON to encode"] = Protocol.ProtocolLimits.FrameBytesMax,
        ["Result of decoding or encoding"] = Protocol.ProtocolLimits.LargeRecordBytesMax,
        ["Permanently deleted ids that are remembered"] = SchemaStoreLimits.RetiredMax,
        ["Name of a channel, or a pattern"] = ChannelLimits.NameBytesMax,
        ["Message of a channel"] = ChannelLimits.MessageBytesMax,
        ["Messages that wait for one subscriber, per broker"] = ChannelLimits.SubscriberBacklogBytesMax,
        ["Messages that wait for all subscribers, per broker"] = ChannelLimits.Backlog.Bytes,
        ["Subscriptions to channels"] = ChannelLimits.Subscriptions.Bytes,
        ["Links"] = LinkLimits.LinksMax,
        ["Topics of one link, including promoted ones"] = LinkLimits.MirrorsMax,
        ["Old copies of one topic"] = LinkLimits.OldCopiesMax,
        ["Definitions of all links"] = LinkLimits.DefinitionCharsMax,
        ["Bootstrap addresses of a link"] = LinkLimits.BootstrapMax,
        ["Patterns in one filter of a link"] = LinkLimits.PatternsMax,
        ["CA certificates of a link"] = LinkLimits.CaCharsMax,
        ["Client certificate or key of a link"] = LinkLimits.IdentityCharsMax,
        ["Link checks at once, per broker"] = LinkLimits.ConcurrentChecksMax,
        ["Findings in one response"] = LinkLimits.FindingsMax,
        ["End offset of a mirror partition"] = MirrorWriter.OffsetMax,
        ["Catalog updates remembered for retries"] = Private(typeof(CatalogRules), "RecentUpdatesMax"),
        ["Security changes remembered for retries"] = SecurityLimits.RecentChangesMax,
        ["State of one partition, coordinator or the metadata"] = SnapshotJoiner.StateBytesMax,
    };

    [Fact]
    public void Page_EveryRow_HasTheValueInTheCode()
    {
        var rows = File.ReadLines(Path.Combine(RepositoryRoot.Path, "docs", "reference", "limits.md"))
            .Select(static line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(static cells => cells is ["", not ("Limit" or "---"), _, _, ""]);

        Assert.Equal(Limits, rows.ToDictionary(static cells => cells[1], static cells => Parse(cells[2])));
    }

    private static long Parse(string value) => value.Split(' ') switch
    {
        [var number, "MiB"] => Parse(number) * MiB,
        [var number, "KiB"] => Parse(number) << 10,
        [var number, "bytes" or "ms"] => Parse(number),
        _ => long.Parse(value, NumberStyles.AllowThousands, CultureInfo.InvariantCulture),
    };

    private static int Private(Type type, string constant) =>
        (int)type.GetField(constant, BindingFlags.NonPublic | BindingFlags.Static)!.GetRawConstantValue()!;
}
