using System.Reflection;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Features.Backups;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class RestoreCoverageTests
{
    /// <summary>
    /// A new property belongs in one of three lists: a restore brings it back, <see cref="RestoreOmissions"/> names it,
    /// or it is internal bookkeeping that the new cluster builds for itself.
    /// </summary>
    [Theory]
    [InlineData(
        typeof(MetadataSnapshot),
        "Topics Subscriptions Security Catalog Schemas Links",
        "Brokers",
        "Version ByGroup NextGroupId NextProducerId MetadataReplicas IsRebalancing ClusterId Founders MetadataVoters "
        + "Removed Recoveries FeatureLevel FeatureLevelSince CatalogUpdates DeletedTopics Indexes Census")]
    [InlineData(
        typeof(SecuritySnapshot),
        "Users AccessKeys Acls DelegatedAcls CopiedAcls Quotas QuotaHints Tenants",
        "",
        "RecentChanges")]
    [InlineData(
        typeof(TopicInfo),
        "Name ReplicaCount Partitions Config",
        "CreatedAt CreationId WasEmptyAtResize",
        "WasReplicaCountLowered Epochs")]
    [InlineData(
        typeof(SubscriptionInfo),
        "Name Topic Starts TopicStarts Settings Filter",
        "",
        "Id CreationId ProducerIds HasTokensByGroup TokenEpoch")]
    [InlineData(
        typeof(PartitionState),
        "HighWatermark StartOffset Ids SizeBytes Queues DeliveriesFrom MessageIds ExpiredTo AppendTimes Mirror",
        "Producers Transactions",
        "Checksum Horizon AssignedAt Durability Remote Holds Empty Terms Fence")]
    public void ReplicatedState_EveryProperty_IsRestoredNamedOrRebuilt(
        Type state, string restored, string named, string rebuilt)
    {
        var stored = state.GetProperties(BindingFlags.Instance | BindingFlags.Public).Where(static one => one.CanWrite);

        Assert.Equal(
            $"{restored} {named} {rebuilt}".Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(),
            stored.Select(static one => one.Name).Order());
    }

    [Fact]
    public void Omissions_OfAWholeRestore_NameEverythingThatDiffers()
    {
        var target = Cluster(brokers: 1) with { Security = Accounts("new"), Catalog = Catalog("new") };

        Assert.Equal(
            [
                "Topic 't' has 1 of its 3 replicas: there are too few brokers.",
                "The age of the records of 't' starts again: the backup has no append times.",
                "Subscription 'other' is not restored: it is for 'gone'.",
                "The dead letters of subscription 'q' are not restored: they are in 'gone'.",
                "The audit log is not restored.",
                "Transactional ids are not restored; producers register them again.",
                "Topic 'gone' is not in the backup: it was created or deleted during the backup.",
                "User 'ann' exists and keeps its current password and roles.",
                "Access key 'old' is not restored: user 'ann' exists.",
                "The quota of 'ann' exists and is not restored.",
                "Catalog entry kind of topic 't' exists and is not restored.",
            ],
            Restore(new(1, Source(FeatureLevel.Resilience - 1), new HashSet<string> { "t" }, "", 0), target)[..^1]);
    }

    [Fact]
    public void Omissions_OfOneTopic_NameWhatNeedsTheWholeCluster()
    {
        var plan = new RestorePlan(1, Source(FeatureLevel.Resilience), new HashSet<string> { "t" }, "copy", 0);

        Assert.Equal(
            [
                "The dead letters of subscription 'q' are not restored: they are in 'gone'.",
                "Users, access keys, ACLs and quotas are restored only with the whole cluster.",
                "Catalog entries such as bindings, dead-letter routes and push endpoints are restored "
                + "only with the whole cluster.",
            ],
            Restore(plan, Cluster(brokers: 3))[..^1]);
    }

    [Fact]
    public void Restore_WithRedriveJobs_ResumesNoneAndNamesTheActiveOnes()
    {
        var catalog = CatalogSnapshot.Empty
            .With(new StoredRedrive { State = RedriveState.Completed }.ToEntry(StoredRedrive.KeyOf("q", 1)))
            .With(new StoredRedrive { State = RedriveState.Running }.ToEntry(StoredRedrive.KeyOf("q", 2)));
        var source = Source(FeatureLevel.QueueModel) with { Catalog = catalog };
        var plan = new RestorePlan(1, source, new HashSet<string> { "t" }, "", 0);

        Assert.Empty(plan.Pending(Cluster(brokers: 3)).OfType<AlterCatalogCommand>());
        Assert.Equal(
            ["Redrive job 2 of 'q' is not resumed. Its remaining dead letters stay."],
            Restore(plan, Cluster(brokers: 3)).Where(static line => line.Contains("edrive", StringComparison.Ordinal)));
    }

    [Fact]
    public void Restore_WithAMoveTaskOfAnOldRelease_NamesItAndDoesNotResumeIt()
    {
        var task = new CatalogEntry(new("sqs.move", AclResourceType.Subscription, "q", "1"), default);
        var catalog = CatalogSnapshot.Empty.With(task with { OwnerSubscription = "q" });
        var source = Source(FeatureLevel.Gateways) with { Catalog = catalog };
        var plan = new RestorePlan(1, source, new HashSet<string> { "t" }, "", 0);

        Assert.Empty(plan.Pending(Cluster(brokers: 3)).OfType<AlterCatalogCommand>());
        Assert.Contains(
            "The SQS move tasks of 'q' are not restored. Its remaining messages stay.",
            Restore(plan, Cluster(brokers: 3)));
    }

    [Theory]
    [InlineData("", FeatureLevel.Failover, true)]
    [InlineData("t", FeatureLevel.Failover, true)]
    [InlineData("copy", FeatureLevel.Failover, false)]
    [InlineData("", FeatureLevel.Failover - 1, false)]
    public void Restore_OfAnOldBackup_KeepsIdsUnderTheSameNameIfTheLevelAllows(string name, int level, bool keepsIds)
    {
        var source = Source(FeatureLevel.Gateways);
        var plan = new RestorePlan(1, source, new HashSet<string> { "t" }, name, 0).WithEnds(["t"], [new([5])]);

        var commands = plan.Pending(Cluster(brokers: 3) with { FeatureLevel = level });

        var expected = new TopicLineage(source.Topics["t"].Id, WasRecovered: false, Generation: 1, [new([5])]);
        Assert.Equal(keepsIds ? expected : null, commands.OfType<CreateTopicCommand>().First().Config.Lineage);
    }

    [Fact]
    public void Restore_WithoutEndsWarns_AndWithInvalidOnesFails()
    {
        var plan = new RestorePlan(1, Source(FeatureLevel.Gateways), new HashSet<string> { "t" }, "", 0);

        var warnings = Restore(plan, Cluster(brokers: 3) with { FeatureLevel = FeatureLevel.Failover });

        Assert.Contains(warnings, static line => line.Contains("webhook-id", StringComparison.Ordinal));
        Assert.Throws<BrokerException>(() => plan.WithEnds(["t"], [new([1]), new([1])]));
        Assert.Throws<BrokerException>(() => plan.WithEnds(["t"], [new([1, 1])]));
        Assert.Throws<BrokerException>(() => plan.WithEnds(["t"], [new([-1])]));
    }

    [Fact]
    public void Lineage_AfterARecovery_SaysSoAndSurvivesASnapshot()
    {
        var lineage = TopicLineage.StartingAt(Guid.NewGuid(), wasRecovered: false).ContinuedAt(new([5]));
        var config = new TopicConfig { Lineage = lineage, IdleGraceEndMs = 7 };
        var before = Apply(Cluster(brokers: 1), new CreateTopicCommand("t", 1, 1, 5, []) { Config = config });

        var after = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(LineageRules.Recover(before)));

        Assert.Equal(config with { Lineage = lineage with { WasRecovered = true } }, after.Topics["t"].Config);
    }

    private static string[] Restore(RestorePlan plan, MetadataSnapshot target) =>
        [.. new RestoreOmissions(plan, plan.Pending(target).ToList().Aggregate(target, Apply)).All()];

    private static MetadataSnapshot Source(int level)
    {
        MetadataCommand[] commands =
        [
            new CreateTopicCommand("t", 1, 3, 5, []) { Config = new() { RetentionMs = 1_000 } },
            new CreateTopicCommand("gone", 1, 3, 6, []),
            new CreateTopicCommand(InternalTopics.Audit, 1, 3, InternalTopics.CreationId, []),
            new CreateTopicCommand(InternalTopics.Groups, 1, 3, InternalTopics.CreationId, []),
            new CreateTopicCommand(InternalTopics.Transactions, 1, 3, InternalTopics.CreationId, []),
            new CreateSubscriptionCommand("q", "t", 7, [0], new() { DeadLetterTopic = "gone" }),
            new CreateSubscriptionCommand("other", "gone", 8, [0], new() { FailuresMax = 0 }),
        ];
        return commands.Aggregate(Cluster(brokers: 3), Apply) with
        {
            FeatureLevel = level,
            Security = Accounts("old"),
            Catalog = Catalog("old"),
        };
    }

    private static MetadataSnapshot Cluster(int brokers) => Enumerable.Range(1, brokers)
        .Select(static id => new RegisterBrokerCommand(new BrokerInfo(id, "host", id, $"host:{id}", "", "", id)))
        .Aggregate(MetadataSnapshot.Empty, Apply);

    private static MetadataSnapshot Apply(MetadataSnapshot before, MetadataCommand command)
    {
        if (command is CreateTopicCommand create)
        {
            var replicas = before.Brokers.Keys.Take(Math.Max(1, create.ReplicaCount)).ToArray();
            command = create with { ReplicaCount = replicas.Length, Placement = [[.. replicas]] };
        }

        var applied = MetadataState.Apply(before with { Version = before.Version.Next }, command);
        Assert.True(applied.Result.IsOk, applied.Result.Message);
        return applied.Snapshot;
    }

    private static SecuritySnapshot Accounts(string key) => new()
    {
        Users = SecuritySnapshot.Empty.Users.Add("ann", new("ann", [], [], 1)),
        AccessKeys = SecuritySnapshot.Empty.AccessKeys.Add(key, new(key, "ann", "secret")),
        Quotas = SecuritySnapshot.Empty.Quotas.Add("ann", new(Connections: key[0])),
    };

    private static CatalogSnapshot Catalog(string value) =>
        CatalogSnapshot.Empty.With(new(new("kind", AclResourceType.Topic, "t"), new[] { (byte)value[0] }));
}
