using ClusterLog.Broker.State.Schemas;
using ClusterLog.Kafka.Tests;
using ClusterLog.Links.Native;
using ClusterLog.Links.Schemas;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Tests.Schemas;

/// <summary>The mock registries use ids far above those that the shared sites assign.</summary>
public sealed class SchemaCopierTests(TwoSites sites)
{
    private const string Inner = """{"type":"record","name":"Inner","fields":[]}""";
    private const string Outer = """{"type":"record","name":"Outer","fields":[{"name":"a","type":"Inner"}]}""";

    [Fact]
    public async Task Copy_KeepsIdsGuidsReferencesDeletionsAndLevels_AndFollowsChanges()
    {
        const int Id = 50_000_000;
        await using var rig = await StateRig.StartAsync(sites);
        await using var registry = new MockRegistry();
        var (subject, inner, broken) = ($"{rig.Topic}-value", $"{rig.Prefix}/in ner", $"{rig.Prefix}-broken");
        registry.Versions[(subject, 2)] = new(Id + 1, "\"int\"", IsDeleted: true);
        registry.Versions[(subject, 5)] = new(Id + 2, Outer, Uses: inner);
        registry.Versions[(inner, 1)] = new(Id + 3, Inner);
        registry.Versions[(broken, 1)] = new(Id + 4, "{");
        registry.Levels[subject] = "FULL_TRANSITIVE";
        using var copier = new SchemaCopier(ContextOf(rig, registry), rig);

        var finding = Assert.Single(await rig.RunAsync(copier));

        Assert.Equal((FindingSeverity.Error, broken), (finding.Severity, finding.Name));
        Assert.Equal([(2, Id + 1, true), (5, Id + 2, false)], VersionsOf(rig, subject));
        Assert.Equal(Id + 2, rig.Snapshot.Schemas.FindByAnyGuid(registry.Versions[(subject, 5)].Guid)?.Id);
        Assert.Equal(SchemaCompatibility.FullTransitive, rig.Snapshot.Schemas.SettingsOf(subject).Config.Compatibility);
        Assert.True(rig.Snapshot.Schemas.NextId > Id + SchemaStoreLimits.IdGap);

        registry.Versions[(subject, 5)] = registry.Versions[(subject, 5)] with { IsDeleted = true };
        registry.Versions[(subject, 6)] = new(Id + 6, "\"long\"");
        registry.Levels.TryRemove(subject, out _);
        await rig.RunAsync(copier);

        Assert.Equal([(2, Id + 1, true), (5, Id + 2, true), (6, Id + 6, false)], VersionsOf(rig, subject));
        Assert.Null(rig.Snapshot.Schemas.SettingsOf(subject).Config.Compatibility);
    }

    [Fact]
    public async Task Copy_FromClusterLog_KeepsTheIdAndGuid()
    {
        await using var rig = await StateRig.StartAsync(sites);
        var (schemas, subject) = (sites.Source.Native.Admin.Schemas, $"{rig.Topic}-value");
        var context = rig.Context with { Definition = sites.Source.LinkTo(LinkProtocol.ClusterLog, rig.Prefix) };
        await using var source = new NativeSource(context);
        using var copier = new SchemaCopier(context, source);
        await rig.RunAsync(copier);

        var schema = new SchemaDefinition(
            SchemaFormat.Avro, $$"""{"type":"fixed","name":"{{rig.Prefix}}","size":1}""");
        var registered = await schemas.RegisterAsync(subject, schema, cancellationToken: KafkaCluster.Cancelled);
        await rig.RunAsync(copier);

        Assert.Equal([(1, registered.Id, false)], VersionsOf(rig, subject));
        Assert.Equal(registered.Guid, rig.Snapshot.Schemas.Find(registered.Id)!.Guid);
    }

    [Fact]
    public async Task Copy_OfATakenIdOrVersion_ReportsItAndOverwritesNothing()
    {
        const int Id = 60_000_000;
        await using var rig = await StateRig.StartAsync(sites);
        await using var registry = new MockRegistry();
        var (subject, other) = ($"{rig.Topic}-value", $"{rig.Topic}-key");
        registry.Versions[(subject, 1)] = new(Id, "\"int\"");
        using var first = new SchemaCopier(ContextOf(rig, registry), rig);
        Assert.Empty(await rig.RunAsync(first));

        registry.Versions[(subject, 1)] = new(Id + 1, "\"long\"");
        registry.Versions[(other, 1)] = new(Id, "\"string\"");
        using var second = new SchemaCopier(ContextOf(rig, registry), rig);
        var checks = new List<LinkFinding>();
        await second.CheckAsync(new("", false, [], []), rig.Link, checks, KafkaCluster.Cancelled);
        Assert.Null(rig.Snapshot.Schemas.Find(Id + 1));
        await rig.RunAsync(second);
        var findings = await rig.RunAsync(second, isFinal: true);

        Assert.Equal([other, subject], findings.Select(static one => one.Name));
        Assert.Equal(checks.Skip(1), findings);
        Assert.Matches(@"^The link copies \d subjects\.$", checks[0].Message);
        Assert.Equal([(1, Id, false), (2, Id + 1, true)], VersionsOf(rig, subject));
        Assert.Equal("\"int\"", rig.Snapshot.Schemas.Find(Id)!.Unpack().Text);
    }

    [Fact]
    public async Task Copy_ForAPromotion_WhenTheRegistryFails_SaysHowToGoOn()
    {
        await using var rig = await StateRig.StartAsync(sites);
        await using var registry = new MockRegistry();
        using var copier = new SchemaCopier(ContextOf(rig, registry) with { Secrets = new() }, rig);

        var error = await Assert.ThrowsAsync<SourceException>(() => rig.RunAsync(copier, isFinal: true));

        Assert.Matches("refuses the registry user or password.*or fail over", error.Message);
    }

    [Fact]
    public async Task Copy_WithAFailingSubjectAndAContext_CopiesTheOthers()
    {
        const int Id = 70_000_000;
        await using var rig = await StateRig.StartAsync(sites);
        await using var registry = new MockRegistry();
        registry.Versions[("failing", 1)] = new(Id, "\"int\"");
        registry.Versions[(":.context:a", 1)] = new(Id + 1, "\"int\"");
        registry.Versions[(rig.Prefix, 1)] = new(Id + 1, "\"long\"");
        using var copier = new SchemaCopier(ContextOf(rig, registry), rig);

        var error = await Assert.ThrowsAsync<SourceException>(() => rig.RunAsync(copier));

        Assert.Matches("'failing'.*status 500", error.Message);
        Assert.Equal("\"long\"", rig.Snapshot.Schemas.Find(Id + 1)?.Unpack().Text);
        registry.Versions.TryRemove(("failing", 1), out _);
        Assert.Equal(":.context:a", Assert.Single(await rig.RunAsync(copier, isFinal: true)).Name);
    }

    [Fact]
    public async Task Check_OfAKafkaSourceWithASchemasTopic_AsksForTheRegistrysUrl()
    {
        var (rig, findings) = (new StateRig(sites.Target), new List<LinkFinding>());
        var definition = sites.Source.LinkTo(LinkProtocol.Kafka, rig.Prefix);
        using var copier = new SchemaCopier(new(definition, new(), rig.Services), rig);

        await copier.CheckAsync(new("", false, [], []), null, findings, KafkaCluster.Cancelled);

        Assert.Contains("_schemas", Assert.Single(findings).Message, StringComparison.Ordinal);
    }

    private static SourceContext ContextOf(StateRig rig, MockRegistry registry) => new(
        rig.Link.Definition with { RegistryUrl = registry.Url, RegistryUser = "ann" },
        new() { RegistryPassword = "secret" },
        rig.Services);

    private static IEnumerable<(int, int, bool)> VersionsOf(StateRig rig, string subject) => rig.Snapshot.Schemas
        .SubjectOf(subject).Versions.Select(static one => (one.Number, one.Schema.Id, one.IsDeleted));
}
