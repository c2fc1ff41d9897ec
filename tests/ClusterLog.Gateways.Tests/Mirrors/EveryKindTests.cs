using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Client.Provisioning;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Client.Provisioning.Exporting;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Mirrors;

/// <summary>Creates one of every kind of state in a cluster, and compares its copies with the descriptors.</summary>
public sealed class EveryKindTests : IAsyncDisposable
{
    /// <summary>Creates the kinds that definition files have. The others get a generated entry.</summary>
    private const string Definitions = """
        topics: [{name: a.topic, settings: {schema.validation: payload}}]
        queues:
          - {name: a.plain}
          - {name: two words, protocol: amqp, arguments: {x-dead-letter-exchange: x}}
          - {name: jobs, protocol: sqs}
        exchanges: [{name: x, type: direct}]
        bindings: [{exchange: x, queue: two words}]
        snsTopics: [{name: news}]
        snsSubscriptions: [{topic: news, queue: jobs}]
        """;

    private static readonly AclEntry Acl = new("Role:r", AclResourceType.Topic, "a.topic", AclOperation.Read);

    /// <summary>The state outside the catalog, and the copies that have it. This backup is not encrypted.</summary>
    private static readonly (string Name, Func<MetadataSnapshot, bool> IsIn, string Copies)[] Typed =
    [
        ("topic", one => one.Topics.ContainsKey("a.topic"), "restore link export"),
        ("subscription", one => one.Subscriptions.ContainsKey("a.plain"), "restore link export"),
        ("ACL", one => one.Security.Acls.Entries.Contains(Acl), "restore link export"),
        ("schema", one => one.Schemas.Subjects.ContainsKey("a.topic-value"), "restore link"),
        ("quota", one => one.Security.Quotas.ContainsKey("*"), "restore export"),
        ("tenant", one => !one.Security.Tenants.IsEmpty, "restore"),
        ("user", one => one.Security.Users.ContainsKey("ann"), "restore"),
        ("password", one => one.Security.Users.GetValueOrDefault("ann")?.Verifiers.Any(IsUsable) == true, ""),
        ("access key", one => one.Security.AccessKeys.Count > 0, ""),
    ];

    private readonly ClusterCopies _copies = new();

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData("restore")]
    [InlineData("link")]
    [InlineData("export")]
    public async Task Copy_HasWhatTheDescriptorsSay(string step)
    {
        var original = await _copies.StartAsync();
        await CreateTypedAsync(original.Client.Admin);
        var entries = await CreateEntriesAsync(original);
        Assert.All(Typed, kind => Assert.True(kind.IsIn(Metadata(original)), kind.Name));

        var copy = step == "export" ? await ExportAsync(original) : await _copies.CopyAsync(original, step);

        // A link copies ACLs and schemas in rounds of their own.
        var typed = Typed.Where(kind => kind.Copies.Split(' ').Contains(step)).ToList();
        await UntilAsync(() => Task.FromResult(step != "link" || typed.All(kind => kind.IsIn(Metadata(copy)))));
        Assert.Equal(
            typed.Select(kind => kind.Name),
            Typed.Where(kind => kind.IsIn(Metadata(copy))).Select(kind => kind.Name));
        Assert.All(entries, entry => Assert.Equal(
            (entry.Key.Kind, IsCopied(entry, step)),
            (entry.Key.Kind, Metadata(copy).Catalog.List(entry.Key.Kind).Any())));
    }

    private static bool IsCopied(CatalogEntry entry, string step)
    {
        var kind = CatalogKinds.Of(entry);
        var isSecret = kind.Secret?.Invoke(entry) == true;
        return !isSecret && step switch
        {
            "restore" => kind.Restore != RestoreScope.Never,

            // The target writes its own version entry with each policy.
            "link" => kind.Link != LinkScope.None || kind.Name == PolicyEntries.VersionKind,
            _ => kind.Export == ExportScope.Included,
        };
    }

    private static async Task CreateTypedAsync(Admin admin)
    {
        await admin.Tenants.CreateAsync("a", cancellationToken: Cancellation);
        await new ClusterDefinition().Text(Definitions).ApplyAsync(admin, null, Cancellation);
        await admin.Routes.CreateAsync(new ExchangeDefinition("brief", "direct") { AutoDelete = true }, Cancellation);
        await admin.Routes.CreateAsync(new BindingDefinition("brief", "two words"), Cancellation);
        await admin.Security.CreateUserAsync("ann", "a long password", null, Cancellation);
        await admin.Security.CreateAccessKeyAsync("ann", Cancellation);
        await admin.Security.AddAclsAsync([Acl], Cancellation);
        await admin.Security.SetQuotaAsync("*", new(Connections: 1000), Cancellation);
        await admin.Schemas.RegisterAsync(
            "a.topic-value", new(SchemaFormat.Avro, "\"int\""), cancellationToken: Cancellation);
    }

    private static async Task<List<CatalogEntry>> CreateEntriesAsync(GatewayCluster cluster)
    {
        await cluster.CommitAsync(
            new CreateSubscriptionCommand("shared", "a.topic", 1, [0], new() { FailuresMax = 0, ShareGroup = "a.g" }));
        List<CatalogEntry> entries = [];
        foreach (var kind in CatalogKinds.All)
        {
            if (kind.Export == ExportScope.Included || kind.Name == ExchangeDefinition.BoundKind)
            {
                entries.Add(Metadata(cluster).Catalog.List(kind.Name).Last());
                continue;
            }

            var before = Count();
            entries.Add(Generate(kind));
            await cluster.CommitAsync(new AlterCatalogCommand(entries.Count, [CatalogChange.Put(entries[^1])]));
            var isDefinition = kind.Tenant is TenantCharge.Definition or TenantCharge.Cleanup;
            Assert.Equal((kind.Name, isDefinition ? 1 : 0), (kind.Name, Count() - before));
        }

        return entries;

        long Count() => Metadata(cluster).Census.Of(Metadata(cluster).Security.Tenants.Find("a")!).Definitions;
    }

    private static CatalogEntry Generate(CatalogKind kind) => kind switch
    {
        { Name: Attachment.Kind } => new Attachment("a.plain", 1, AttachmentRole.Consumer, 600_000).ToEntry(),
        { Name: GroupSettings.Kind } => new(GroupSettings.KeyOf("a.g"), default),
        { Link: LinkScope.Topic } =>
            new(new(kind.Name, AclResourceType.Topic, "a.topic"), "{}"u8.ToArray()) { OwnerTopic = "a.topic" },
        _ => new(new(kind.Name, AclResourceType.Subscription, "a.plain"), "{}"u8.ToArray())
        {
            // A detached subscription's queue is not exported.
            OwnerSubscription = kind.Name == SnsSubscriptionDefinition.DetachedKind ? "shared" : "a.plain",
        },
    };

    private static bool IsUsable(ScramVerifier verifier) => verifier.StoredKey.ToArray().Any(value => value != 0);

    private static MetadataSnapshot Metadata(GatewayCluster cluster) => cluster.Brokers[0].Metadata.Snapshot;

    private async Task<GatewayCluster> ExportAsync(GatewayCluster original)
    {
        var exporter = new Exporter(original.Client.Admin, prefix: "");
        var document = await exporter.ExportAsync(Sections.All, Cancellation);
        var reported = CatalogKinds.NamesOf(
            kind => exporter.Warnings.Exists(warning => warning.Contains($" {kind.Name} ", StringComparison.Ordinal)));
        Assert.Equal(CatalogKinds.NamesOf(kind => kind.Export == ExportScope.Reported), reported);
        Assert.Contains(exporter.Warnings, one => one.Contains("schemas that topic", StringComparison.Ordinal));

        var copy = await _copies.StartAsync();
        await new ClusterDefinition().Text(document.ToJsonString()).ApplyAsync(copy.Client.Admin, null, Cancellation);
        return copy;
    }
}
