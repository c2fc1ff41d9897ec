using System.Buffers;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Metadata;

/// <summary>Seeded metadata commands of the shapes that a broker proposes.</summary>
internal static class MetadataCommandSamples
{
    private static readonly string[] TopicSettings =
    [
        "retention.time=1h", "tombstone.grace=1h", "max.record.bytes=4096", "deduplication.window=1m",
        "depth.records=5", "overflow=drop-oldest", "segment.bytes=16777216", "remote.storage=true",
    ];

    private static readonly string[] QueueSettings = ["lease=5s", "order=key", "depth.records=5", "ttl=1h"];

    private delegate void Write(ref WireWriter writer);

    public static WireSamples Create(int seed) => new WireSamples(seed)
        .With(static s => TopicConfigText.Parse(Some(s, TopicSettings)))
        .With(static s => TopicConfigText.ParseChange(Some(s, TopicSettings)))
        .With(static s => SubscriptionSettingsText.Parse("s", Some(s, QueueSettings)))
        .With(static s => SubscriptionSettingsText.ParseChange("s", Some(s, QueueSettings)))
        .With(Accounts)
        .With(static s => new TopicSplits([new(4, [s.Next<uint>(), ParentSplit.Pending])]))
        .With(static s => new CatalogChange(s.Next<CatalogAction>(), s.Next<CatalogEntry>(), s.Next<long>()))
        .With<CreateQueueCommand>("Topic", static s => Plain(s.Next<CreateTopicCommand>()))
        .With<CreateQueueCommand>("Subscription", static s => Plain(s.Next<CreateSubscriptionCommand>()))
        .With<CreateMirrorCommand>("Topic", static s => Plain(s.Next<CreateTopicCommand>()))
        .With<LinkInfo>("Definitions", static s => new LinkInfo(1, null!).Definitions.Add(s.Next<long>(), 1))
        .With<LinkInfo>("Mirrors", static s => new LinkInfo(1, null!).With([s.Next<MirrorInfo>()]).Mirrors)
        .With<RetireMirrorCommand>("UnixSeconds", static s => (long)s.Next<uint>())
        .With<AlterCatalogCommand>("Guard", static _ => null)
        .With<CreateQueueCommand>("Guard", static _ => null)
        .With<AlterQueueCommand>("Guard", static _ => null)
        .With<AttachQueueCommand>("Guard", static _ => null)
        .With<DeleteQueueCommand>("Guard", static _ => null)
        .With<AlterSecurityCommand>("Guard", static _ => null)
        .With<AlterTenantCommand>("Guard", static _ => null);

    /// <summary>Shows settings and accounts, whose layouts have their own tests, as their encoding.</summary>
    public static object? Substitute(object value) => value switch
    {
        TopicConfig config => Hex((ref writer) => TopicConfigCodec.Write(ref writer, config)),
        TopicConfigChange change => Hex((ref writer) => TopicConfigCodec.Write(ref writer, change)),
        SubscriptionSettings settings => Hex((ref writer) => SubscriptionCodec.Write(ref writer, settings)),
        SubscriptionSettingsChange change => Hex((ref writer) => SubscriptionCodec.Write(ref writer, change)),
        SecuritySnapshot accounts => Hex((ref writer) => SecurityCodec.Write(ref writer, accounts)),
        _ => value,
    };

    private static MetadataCommand Plain(MetadataCommand command) =>
        command with { Guard = null, IgnoresTenantLimits = false, ReplicasPerBrokerMax = 0 };

    private static KeyValuePair<string, string>[] Some(WireSamples samples, string[] settings) =>
    [
        .. samples.Random.GetItems(settings, 2).Distinct()
            .Select(static setting => setting.Split('='))
            .Select(static parts => KeyValuePair.Create(parts[0], parts[1])),
    ];

    private static SecuritySnapshot Accounts(WireSamples samples)
    {
        var (user, acl) = (samples.Next<UserAccount>(), samples.Next<AclEntry>());
        var keys = SecuritySnapshot.Empty.AccessKeys;
        bool Has() => samples.Fill == SampleFill.All || (samples.Fill == SampleFill.Random && samples.Next<bool>());
        return new SecuritySnapshot
        {
            Users = SecuritySnapshot.Empty.Users.Add(user.Name, user),
            Acls = new([acl]),
            Quotas = SecuritySnapshot.Empty.Quotas.Add(user.Name, samples.Next<Quota>()),
            RecentChanges = [samples.Next<long>()],
            AccessKeys = Has() ? keys.Add("k", new AccessKey("k", user.Name, "secret")) : keys,
            DelegatedAcls = Has() ? [acl] : [],
            Tenants = Has() ? new([samples.Next<Tenant>()]) : TenantTable.Empty,
        };
    }

    private static string Hex(Write write)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        write(ref writer);
        writer.Flush();
        return Convert.ToHexString(output.WrittenSpan);
    }
}
