using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static class OldFeatureGate
{
    public static MetadataResult? Refuse(MetadataCommand command, MetadataSnapshot snapshot)
    {
        var (needed, what) = Needed(command);
        return needed <= snapshot.FeatureLevel
            ? null
            : new MetadataResult(ErrorCode.FeatureLevelTooLow, Explain(needed, what, snapshot), snapshot.Version);
    }

    public static void Require(int needed, string what, IMetadataGroup metadata)
    {
        var (hasCaughtUp, snapshot) = (metadata.HasCaughtUp, metadata.Snapshot);
        if (snapshot.FeatureLevel < needed)
        {
            var isFinal = hasCaughtUp && !IsAboutToRise(needed, snapshot);
            throw new BrokerException(isFinal ? ErrorCode.FeatureLevelTooLow : ErrorCode.MetadataNotAvailable, Explain(needed, what, snapshot));
        }
    }

    public static bool IsAboutToRise(int level, MetadataSnapshot snapshot) =>
        snapshot.FeatureLevel < level && AllSupport(snapshot, level);

    public static string WhoHoldsBack(MetadataSnapshot snapshot, int level) =>
        WhoDoesNotSpeak(snapshot, level) is { Length: > 0 } who ? who
        : snapshot.ClusterId == 0 ? "it rises when all founding brokers have registered"
        : "it is about to rise";

    public static string WhoDoesNotSpeak(MetadataSnapshot snapshot, int level)
    {
        var others = snapshot.Brokers.Values.Where(broker => !broker.Levels.Contains(level)).ToArray();
        return others.Length > 0
                ? string.Join(", ", others.Select(static broker =>
                    $"broker {broker.BrokerId} runs version {broker.Program}, which speaks {broker.Levels}"))
            : snapshot.Brokers.IsEmpty ? "no broker is registered"
            : string.Empty;
    }

    private static bool AllSupport(MetadataSnapshot snapshot, int level) => snapshot.Brokers.Values.All(broker => broker.Levels.Contains(level));

    private static string Explain(int needed, string what, MetadataSnapshot snapshot) =>
        $"The cluster's feature level is {snapshot.FeatureLevel}, and {what} needs {needed}: {WhoHoldsBack(snapshot, needed)}.";

    public static (int Level, string What) Needed(MetadataCommand command) => command switch
    {
        AlterTenantCommand or AlterSecurityCommand { TenantAdministrator: not null } or { IgnoresTenantLimits: true }
            or FinishRestoreCommand { Accounts: { Tenants.IsEmpty: false } or { DelegatedAcls.IsEmpty: false } } =>
            (FeatureLevel.Tenants, "managing tenants"),
        FinishRestoreCommand or CreateTopicCommand { Config.IsRestoring: true } => (FeatureLevel.ObjectStorage, "a restore"),
        NameClusterCommand => (FeatureLevel.Joining, "giving the cluster an id"),
        JoinBrokerCommand => (FeatureLevel.Joining, "taking a broker in"),
        RemoveBrokerCommand => (FeatureLevel.Joining, "removing a broker"),
        SetMetadataVotersCommand => (FeatureLevel.Joining, "choosing who votes on the metadata"),
        CreateTopicCommand { CreationId: InternalTopics.CreationId, Name: InternalTopics.Audit } => (FeatureLevel.Security, "the audit topic"),
        CreateTopicCommand { CreationId: InternalTopics.CreationId, Name: InternalTopics.Transactions } => (FeatureLevel.Transactions, "a transaction"),
        CreateTopicCommand { CreationId: InternalTopics.CreationId } => (FeatureLevel.Groups, "having consumer groups"),
        CreateTopicCommand { Config.RemoteStorage: true } or AlterTopicCommand { Change.HasTiering: true } => (FeatureLevel.ObjectStorage, "tiered storage"),
        CreateTopicCommand { Config.SegmentBytes: not TopicConfig.Unlimited } or AlterTopicCommand { Change.SegmentBytes: not null } =>
            (FeatureLevel.Kafka, "segment.bytes"),
        CreateTopicCommand { Config.Depth.Overflow: Overflow.DropOldest } or AlterTopicCommand { Change.Depth.Overflow: Overflow.DropOldest } =>
            (FeatureLevel.WideQueues, "overflow=drop-oldest of a topic"),
        CreateTopicCommand { Config.IsOfQueueControl: true } or AlterTopicCommand { Change.IsOfQueueControl: true } =>
            (FeatureLevel.QueueControl, "limits of depth, cleanup=acked, and deduplication.window"),
        CreateTopicCommand { Config.MaxRecordBytes: not TopicConfig.Unlimited } => (FeatureLevel.Settings, "max.record.bytes"),
        AlterTopicCommand { IsWide: true } => (FeatureLevel.Settings, "changing durability or max.record.bytes"),
        ReachDurabilityCommand => (FeatureLevel.Settings, "changing durability"),
        AlterCatalogCommand alter when alter.Changes.Any(static change => change.Entry.CheckedTargets != 0) =>
            (FeatureLevel.QueueModel, "a route that grants access"),
        CatalogCommand => (FeatureLevel.Gateways, "using the catalog or managing queues"),
        CreateSubscriptionCommand { Settings.Policy.IsSet: true } or CreatePatternSubscriptionCommand { Settings.Policy.IsSet: true }
            or AlterSubscriptionCommand { Change.Policy.IsSet: true } =>
            (FeatureLevel.Gateways, "ttl, discards, requeue, crash.isolation, idle.timeout or auto.delete"),
        CreatePatternSubscriptionCommand => (FeatureLevel.QueueControl, "a subscription to a pattern of topics"),
        CreateSubscriptionCommand { Settings.Depth.IsSet: true } or AlterSubscriptionCommand { Change.Depth: not null } =>
            (FeatureLevel.QueueControl, "limits of depth"),
        CreateSubscriptionCommand { Settings.IsWide: true } or AlterSubscriptionCommand { Change.IsWide: true } =>
            (FeatureLevel.Deliveries, "order, priority, routing.keys, filter and dead.keys of a subscription"),
        CreateSubscriptionCommand or AlterSubscriptionCommand or DeleteSubscriptionCommand => (FeatureLevel.Queues, "having subscriptions"),
        RegisterBrokerCommand { Broker.KafkaAddress.Length: > 0 } => (FeatureLevel.Kafka, "the Kafka listener"),
        AlterSecurityCommand { Change.KeyId.Length: > 0 } => (FeatureLevel.Gateways, "managing access keys"),
        AlterSecurityCommand alter when alter.Change.Acls.Any(static acl => acl.ResourceType == AclResourceType.TransactionalId) =>
            (FeatureLevel.Transactions, "an ACL on transactional ids"),
        AlterSecurityCommand => (FeatureLevel.Security, "managing users, ACLs and quotas"),
        _ => (FeatureLevel.First, string.Empty),
    };
}
