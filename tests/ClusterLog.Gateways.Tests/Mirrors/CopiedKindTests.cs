using System.Reflection;
using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.PubSub.Resources;

namespace ClusterLog.Gateways.Tests.Mirrors;

public sealed class CopiedKindTests
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly string[] Projects = ["Protocol", "Broker", "Gateways", "Amqp", "Aws", "Redis", "PubSub"];

    private static readonly string[] NotCopied =
    [
        // Secrets and URLs.
        "clusterlog.access-key", "clusterlog.password", "push", "sns.certificate",

        // The state of one cluster's connections, jobs and brokers.
        "amqp.policy-version", "clusterlog.attachment", "clusterlog.backup-history", "clusterlog.broker-session",
        "clusterlog.push-failure", "clusterlog.redrive", "kafka.broker.throttle", "sqs.move",
    ];

    /// <summary>It finds the constants whose names end in "Kind", and the definitions of Pub/Sub.</summary>
    [Fact]
    public void EveryKind_IsCopiedByLinks_OrListedAsNotCopied()
    {
        var constants =
            from project in Projects
            from type in Assembly.Load($"ClusterLog.{project}").GetTypes()
            from member in type.GetFields(Statics)
            where member.IsLiteral && member.Name.EndsWith("Kind", StringComparison.Ordinal)
            select member.GetRawConstantValue();
        var definitions = typeof(Lookup).GetProperties(Statics)
            .Select(static one => one.PropertyType.GetProperty("Kind")?.GetValue(one.GetValue(null)));
        var kinds = constants.Concat(definitions).OfType<string>().ToHashSet();

        // Whether an SNS subscription is copied depends on its value.
        var others = kinds.Where(kind => kind != "sns.subscription" && !QueueSelection.IsCopied(Entry(kind, "{}")));

        Assert.Contains("pubsub.topic", kinds);
        Assert.Equal(NotCopied.Order(StringComparer.Ordinal), others.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("pubsub.subscription", """{"filter":"f","pushConfig":{"pushEndpoint":"u"}}""", """{"filter":"f"}""")]
    [InlineData("pubsub.detached", """{"pushConfig":{},"push_config":{"push_endpoint":"u"}}""", "{}")]
    [InlineData("pubsub.subscription", """{"pushConfig":{"pushEndpoint":"u"}""", "")]
    public void PushConfig_IsRemovedAtTheSource_AndRefusedAtTheTarget(string kind, string value, string expected)
    {
        var copy = StreamEntries.WithoutPush(Entry(kind, value));

        Assert.Equal(expected, Encoding.UTF8.GetString(copy.Value.Span));
        Assert.Equal((false, true), (QueueSelection.IsCopied(Entry(kind, value)), QueueSelection.IsCopied(copy)));
    }

    [Theory]
    [InlineData("pubsub.subscription")]
    [InlineData("pubsub.detached")]
    public void PushConfig_IsLeftOutOfAnUnencryptedBackup(string kind)
    {
        var entry = Entry(kind, """{"filter":"f","pushConfig":{"pushEndpoint":"https://host/?token=t"}}""");
        var snapshot = MetadataSnapshot.Empty with { Catalog = MetadataSnapshot.Empty.Catalog.With(entry) };

        var kept = BackupSecrets.Remove(snapshot).Snapshot.Catalog.Find(entry.Key);

        Assert.Equal("""{"filter":"f"}""", Encoding.UTF8.GetString(kept!.Value.Span));
    }

    private static CatalogEntry Entry(string kind, string value) =>
        new(new(kind, AclResourceType.Topic, "a"), Encoding.UTF8.GetBytes(value)) { OwnerTopic = "a" };
}
