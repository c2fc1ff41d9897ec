using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.Tests.Services.Authentication;
using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Native;

[Trait("Category", "Sweep")]
public sealed class SecureSourceTests(TwoSites sites, SecureSourceTests.SecureSite site)
    : IClassFixture<SecureSourceTests.SecureSite>
{
    private const string Password = "a long test password";

    private SecurityAdmin Security => site.Native.Admin.Security;

    [Theory]
    [InlineData("")]
    [InlineData("SCRAM-SHA-512")]
    [InlineData("PLAIN")]
    [InlineData(null)]
    public async Task User_WithReadOnItsTopic_CopiesIt(string? mechanism)
    {
        var name = await CreateUserAsync(AclOperation.Read);
        await site.WriteAsync(name, "a");
        var link = LinkOf(name) with { Mechanism = mechanism ?? "" };
        var secrets = new LinkSecrets { Password = Password };
        if (mechanism is null)
        {
            using var ca = CertificateAuthority.OpenOrCreate(site.Folder, TimeProvider.System);
            var (certificate, key) = ca.IssueClient(name);
            link = link with { User = "", ClientCertificate = await File.ReadAllTextAsync(certificate, Cancelled) };
            secrets = new() { ClientKey = await File.ReadAllTextAsync(key, Cancelled) };
        }

        await using var source = sites.Target.Open(link, secrets);
        Assert.Equal(name, Assert.Single((await source.DescribeAsync(Cancelled)).Topics).Name);
        Assert.Equal("0=a", (await source.FetchAsync(name, 0)).Text());
    }

    [Fact]
    public async Task DelayedRecord_PastRetention_NeedsClusterAction()
    {
        var (name, admin) = (await CreateUserAsync(AclOperation.Read), site.Native.Admin);
        await admin.CreateSubscriptionAsync(name, name, cancellationToken: Cancelled);
        await admin.AlterTopicAsync(name, new Dictionary<string, string> { ["retention.time"] = "1ms" }, Cancelled);
        await using var producer = site.Native.CreateProducer();
        var delayed = SourceProbe.Record(name, "a") with { DeliverAfter = TimeSpan.FromHours(1) };
        await producer.ProduceAsync(delayed, Cancelled);
        await UntilAsync(async () => (await site.ReadNativeAsync(name)).Length == 0);
        await using var source = Open(LinkOf(name));
        Assert.True(await source.FetchAsync(name, 1) is { Outcome: FetchOutcome.Read, Range.Start: 0 });

        await using var reader = source.OpenReader(1);
        using var denied = await reader.FetchAsync([new(new(name, 0), default, 0, -1)], 1000, TimeSpan.Zero, Cancelled);
        Assert.True(denied.Partitions[0] is { Outcome: FetchOutcome.Retry, Batches: [] });
        Assert.Contains("needs ClusterAction", denied.Partitions[0].Message, StringComparison.Ordinal);

        AclEntry right = new($"User:{name}", AclResourceType.Cluster, SecurityNames.Any, AclOperation.ClusterAction);
        await Security.AddAclsAsync([right], Cancelled);
        Assert.Equal("0=a", (await source.FetchAsync(name, 0)).Text());
    }

    [Fact]
    public async Task Fencing_WithoutAlterOnTheTopic_IsReportedAndWaitsForIt()
    {
        var name = await CreateUserAsync(AclOperation.Read);
        var links = sites.Target.Native.Admin.Links;
        var link = LinkOf(name) with { FencesSource = true, CopiesAcls = false, CopiesSchemas = false };
        await links.CreateAsync(link, new() { Password = Password }, Cancelled);
        Assert.Contains(await links.CheckAsync(link.Name, Cancelled), NeedsAlter);
        await UntilAsync(() => sites.Target.Snapshot.Topics.ContainsKey(name));

        await links.ForceFailoverAsync(link.Name, cancellationToken: Cancelled);
        await UntilAsync(async () => (await links.DescribeAsync(link.Name, Cancelled)).Findings.Any(NeedsAlter));
        await Security.AddAclsAsync([new($"User:{name}", AclResourceType.Topic, name, AclOperation.Alter)], Cancelled);

        await UntilAsync(() => site.Snapshot.Topics[name].Config.IsDemoted);
        Assert.DoesNotContain(await links.CheckAsync(link.Name, Cancelled), NeedsAlter);

        static bool NeedsAlter(LinkFinding one) => one.Message.Contains("needs Alter", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plain_WithoutTls_SendsNoPassword()
    {
        await using var source = Open(LinkOf("admin") with { Mechanism = "PLAIN", UsesTls = false });
        var error = await Assert.ThrowsAsync<SourceException>(() => source.DescribeAsync(Cancelled));
        Assert.Contains("TLS is not configured", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task User_WithoutRights_GetsFindings_AndWritesNothingAtTheSource()
    {
        var name = await CreateUserAsync(AclOperation.Describe);
        await using var source = Open(LinkOf(name));

        var cluster = await source.DescribeAsync(Cancelled);
        List<LinkFinding> findings = [.. cluster.Findings];
        Assert.Null(await source.ReadAclsAsync(findings, Cancelled));
        Assert.Empty(await source.ReadOffsetsAsync(new HashSet<string> { name }, findings, Cancelled));
        await source.InspectAsync(cluster, findings, Cancelled);

        Assert.Empty(cluster.Topics);
        Assert.Equal(
            [$"Error topic {name}", "Warning topic ", "Warning acl ", "Warning group ", "Warning user "],
            findings.Select(static one => $"{one.Severity} {one.Kind} {one.Name}"));

        // The broker may make changes of its own, but not in every poll.
        await UntilAsync(async () =>
        {
            var version = site.Hosts[0].Metadata.Snapshot.Version;
            await source.DescribeAsync(Cancelled);
            return version == site.Hosts[0].Metadata.Snapshot.Version;
        });
    }

    [Fact]
    public async Task Mirror_ThatTheUserMayNoLongerSee_DoesNotLookDeleted()
    {
        var (name, admin) = (await site.CreateTopicAsync(), sites.Target.Native.Admin);
        await Security.CreateUserAsync(name, Password, cancellationToken: Cancelled);
        var (link, topic) = (LinkOf(name), site.Hosts[0].Metadata.Snapshot.Topics[name]);
        await admin.Links.CreateAsync(link, new() { Password = Password }, cancellationToken: Cancelled);
        var stored = sites.Target.Hosts[0].Metadata.Snapshot.Links[link.Name];
        await new LinkStore(sites.Target.Services[1])
            .CreateMirrorAsync(stored, name, topic.Id, 1, topic.Config, Cancelled);
        await using var source = Open(link);

        var cluster = await source.DescribeAsync(Cancelled);

        Assert.Equal([new SourceTopic(name, topic.Id, 1, Config: null)], cluster.Topics);
        Assert.Contains(cluster.Findings, one => (one.Severity, one.Name) == (FindingSeverity.Error, name));
        Assert.Equal([-1], (await source.LocateAsync([name], Cancelled)).Topics[name].Leaders);

        // A running link would create the mirror again.
        await admin.Links.PauseAsync(link.Name, Cancelled);
        await admin.DeleteTopicAsync(name, Cancelled);
        await admin.Links.DeleteAsync(link.Name, Cancelled);
    }

    [Fact]
    public async Task Administrator_SeesAcls_AndTheUsersThatAreMissingHere()
    {
        var name = await CreateUserAsync(AclOperation.Read);
        await using var source = Open(LinkOf(name) with { User = "admin" });
        List<LinkFinding> findings = [];

        Assert.Contains((await source.ReadAclsAsync(findings, Cancelled))!, acl => acl.ResourceName == name);
        await source.InspectAsync(await source.DescribeAsync(Cancelled), findings, Cancelled);

        Assert.Contains(name, Assert.Single(findings).Message, StringComparison.Ordinal);
    }

    private async Task<string> CreateUserAsync(AclOperation right)
    {
        var name = await site.CreateTopicAsync();
        await Security.CreateUserAsync(name, Password, cancellationToken: Cancelled);
        await Security.AddAclsAsync([new($"User:{name}", AclResourceType.Topic, name, right)], Cancelled);
        return name;
    }

    private LinkDefinition LinkOf(string user) => site.LinkTo(LinkProtocol.ClusterLog, user) with
    {
        User = user,
        UsesTls = true,
        CaCertificates = File.ReadAllText(site.Hosts[0].Options.Tls.CaFile),
    };

    private NativeSource Open(LinkDefinition link) => sites.Target.Open(link, new() { Password = Password });

    public sealed class SecureSite : Site
    {
        internal LoopbackIssuer Issuer { get; } = new();

        public override async ValueTask InitializeAsync()
        {
            await Issuer.StartAsync();
            await base.InitializeAsync();
        }

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            await Issuer.DisposeAsync();
        }

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            base.Configure(broker, client);
            using var ca = CertificateAuthority.OpenOrCreate(Folder, TimeProvider.System);
            (broker.Tls.CertificateFile, broker.Tls.KeyFile) = ca.IssueBroker("broker", ["127.0.0.1"]);
            (broker.Tls.CaFile, broker.Tls.ClientMode) = (ca.CaFile, TlsMode.Optional);
            File.WriteAllText(broker.Authentication.AdminPasswordFile = Path.Combine(Folder, "password"), Password);
            broker.Authentication.Mode = AuthenticationMode.Required;
            broker.Authentication.Oidc.Issuer = Issuer.Url;
            broker.Authentication.Oidc.Audience = LoopbackIssuer.Audience;
            broker.Authorization.Mode = AuthorizationMode.Enforce;
            client.Credentials = new() { User = "admin", Password = Password };
        }
    }
}
