using System.Reflection;
using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Backups;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Mirrors;

public sealed class CopiedKindTests
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly string[] Projects =
        ["Protocol", "Broker", "Broker.Hosting", "Features", "Gateways", "Amqp", "Aws", "Redis", "PubSub"];

    private static readonly string[] NotCopied =
    [
        // Secrets and URLs.
        "clusterlog.access-key", "clusterlog.password", "push", "sns.certificate",

        // The state of one cluster's connections, jobs and brokers.
        "amqp.policy-version", "clusterlog.attachment", "clusterlog.backup-history", "clusterlog.broker-session",
        "clusterlog.push-failure", "clusterlog.redrive", "clusterlog.seal", "kafka.broker.throttle", "sqs.move",
        "clusterlog.divergence", "clusterlog.upgrade", "clusterlog.used", "clusterlog.backup-schedule",
    ];

    private static readonly string[] NotRestored =
    [
        "clusterlog.attachment", "clusterlog.backup-history", "clusterlog.broker-session", "clusterlog.divergence",
        "clusterlog.push-failure", "clusterlog.redrive", "clusterlog.seal", "clusterlog.upgrade",
        "clusterlog.used", "kafka.broker.throttle", "sqs.move",
    ];

    private static readonly string[] Restored =
    [
        "amqp.auto-delete", "amqp.binding", "amqp.dead-letters", "amqp.exchange", "amqp.operator-policy", "amqp.policy",
        "amqp.policy-version", "amqp.queue", "amqp.vhost", "clusterlog.access-key", "clusterlog.group-settings",
        "clusterlog.password", "clusterlog.topic-owner", "kinesis.consumer", "kinesis.shards", "kinesis.stream",
        "pubsub.detached", "pubsub.snapshot", "pubsub.subscription", "pubsub.topic", "push", "queue.name",
        "redis.expiry", "redis.stream", "sns.detached", "sns.subscription", "sns.topic", "sqs.queue",
        "clusterlog.backup-schedule",

        // Waiting notifications were signed by the former brokers.
        "sns.certificate",
    ];

    [Fact]
    public void EveryKind_IsListedAsRestoredOrNot_AndAnApplicationsOwnIsRestored()
    {
        const string Own = "shop.settings";
        var kinds = FindKinds().Append(Own).ToList();
        var entries = kinds.Select(static kind => Entry(kind, "{}"));
        var catalog = entries.Aggregate(CatalogSnapshot.Empty, static (all, entry) => all.With(entry));

        var restored = RestoredEntries.Of(MetadataSnapshot.Empty with { Catalog = catalog }, static _ => true)
            .Select(static entry => entry.Key.Kind).ToList();

        Assert.Equal(Restored.Append(Own).Order(StringComparer.Ordinal), restored.Order(StringComparer.Ordinal));
        Assert.Equal(NotRestored, kinds.Except(restored).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void EveryKind_HasADescriptor() => Assert.Equal(
        // These two only name omitted secrets in a backup.
        FindKinds().Except(["clusterlog.access-key", "clusterlog.password"]).Order(),
        CatalogKinds.All.Select(static kind => kind.Name).Order());

    [Fact]
    public void EveryKind_IsCopiedByLinks_OrListedAsNotCopied()
    {
        var kinds = FindKinds();

        // Whether an SNS subscription is copied depends on its value.
        var others = kinds.Where(kind => kind != "sns.subscription" && !CatalogKinds.IsCopied(Entry(kind, "{}")));

        Assert.Contains("pubsub.topic", kinds);
        Assert.Equal(NotCopied.Order(StringComparer.Ordinal), others.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("pubsub.subscription", """{ "pushConfig": { "pushEndpoint": "https://host/?token=t" } }""", false)]
    [InlineData("pubsub.detached", """{ "pushConfig": { "pushEndpoint": "https://host/?token=t" } }""", false)]
    [InlineData("pubsub.subscription", """{ "filter": "attributes:\"pushEndpoint\"", "pushConfig": { } }""", true)]
    public void Definition_WithAPushUrl_IsNeitherCopiedNorInAnUnencryptedBackup(string kind, string value, bool isKept)
    {
        var entry = Entry(kind, value);
        var snapshot = MetadataSnapshot.Empty with { Catalog = MetadataSnapshot.Empty.Catalog.With(entry) };

        var saved = BackupSecrets.Remove(snapshot).Snapshot.Catalog.Find(entry.Key);

        Assert.Equal((isKept, isKept), (saved is not null, CatalogKinds.IsCopied(entry)));
    }

    /// <summary>It finds the constants whose names end in "Kind".</summary>
    private static HashSet<string> FindKinds()
    {
        var constants =
            from project in Projects
            from type in Assembly.Load($"ClusterLog.{project}").GetTypes()
            from member in type.GetFields(Statics)
            where member.IsLiteral && member.Name.EndsWith("Kind", StringComparison.Ordinal)
            select member.GetRawConstantValue();
        return [.. constants.OfType<string>()];
    }

    private static CatalogEntry Entry(string kind, string value) =>
        new(new(kind, AclResourceType.Topic, "a"), Encoding.UTF8.GetBytes(value)) { OwnerTopic = "a" };
}
