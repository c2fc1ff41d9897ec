using System.Text;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Features.Registry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Protocol.ErrorCode;

#pragma warning disable xUnit1051 // Each call ends at the client's request timeout.

namespace ClusterLog.Broker.Tests.Services.Schemas;

/// <summary>
/// The registry's semantics through the native client. Each test has its own subjects and record names.
/// </summary>
public sealed class SchemaRegistryTests(SchemaRegistryTests.Broker broker) : IClassFixture<SchemaRegistryTests.Broker>
{
    private const string Required = """{"name":"a","type":"int"}""";
    private const string Optional = """{"name":"a","type":"int","default":0}""";

    private SchemaAdmin Registry => broker.Client.Admin.Schemas;

    private SchemaStore Store => broker.Cluster[1].Metadata.Snapshot.Schemas;

    [Fact]
    public async Task Register_EqualSchemas_ShareAnIdAndAVersion()
    {
        var schema = Record("Same", Required);
        var first = await Registry.RegisterAsync(":.ctx:a/b", schema);
        var other = await Registry.RegisterAsync(
            "same", schema with { Text = $" {schema.Text} ", Metadata = """{"tags":{}}""" });
        var before = Store;
        var again = await Registry.RegisterAsync("same", schema);
        Assert.Same(before, Store);
        var tagged = await Registry.RegisterAsync("same", schema with { Metadata = """{"p": {"b":"1", "a":"é"}}""" });

        Assert.Equal((first.Id, first.Id, 1), (other.Id, again.Id, again.Version));
        Assert.Equal(
            (first.Id + 1, 2, """{"p":{"a":"é","b":"1"}}"""), (tagged.Id, tagged.Version, tagged.Schema.Metadata));
        Assert.Equal(schema.Text, (await Registry.GetByGuidAsync(first.Guid)).Schema.Text);
        Assert.Equal(
            [":.ctx:a/b", "same"], (await Registry.ListAsync(new() { Id = first.Id })).Select(one => one.Subject));
        await FailsAsync(InvalidSubject, Registry.RegisterAsync("a\nb", schema));
        await FailsAsync(InvalidSchema, Registry.RegisterAsync("same", schema with { Text = "{" }));
        await FailsAsync(InvalidSchema, Registry.RegisterAsync("same", schema with { Metadata = "[]" }));
        await FailsAsync(InvalidSchema, Registry.RegisterAsync("same", schema with { Text = new(' ', 3 << 20) }));
    }

    [Fact]
    public async Task Register_MetadataWithAWrongNumber_IsCorrected_AndFoundWithoutOne()
    {
        SchemaDefinition schema = new(SchemaFormat.Avro, "\"int\"") { Metadata = """{"properties":{"a":"b"}}""" };
        var first = await Registry.RegisterAsync(
            "with-number", schema with { Metadata = """{"properties":{"a":"b","confluent:version":"9"}}""" });

        Assert.Equal(first.Id, (await Registry.RegisterAsync("with-number", schema)).Id);
    }

    [Theory]
    [InlineData("owner", "1")]
    [InlineData("confluent:version", "2")]
    public async Task Register_WithoutMetadata_TakesThatOfTheLatestVersion(string key, string inherited)
    {
        var subject = $"heir-{inherited}";
        SchemaDefinition narrow = new(SchemaFormat.Avro, "\"int\"");
        SchemaDefinition wide = new(SchemaFormat.Avro, "\"long\"");
        var first = await Registry.RegisterAsync(subject, narrow with { Metadata = MetadataOf("1") });

        var second = await Registry.RegisterAsync(subject, wide);

        Assert.Equal(MetadataOf(inherited), second.Schema.Metadata);
        Assert.Equal(first.Id, (await Registry.RegisterAsync(subject, narrow)).Id);
        Assert.Equal(second.Id, (await Registry.RegisterAsync(subject, wide)).Id);
        Assert.Empty((await Registry.RegisterAsync(subject, wide with { Metadata = "{}" })).Schema.Metadata);

        string MetadataOf(string value) => $$$"""{"properties":{"{{{key}}}":"{{{value}}}"}}""";
    }

    [Theory]
    [InlineData(SchemaCompatibility.None, true, true)]
    [InlineData(SchemaCompatibility.Backward, true, true)]
    [InlineData(SchemaCompatibility.BackwardTransitive, false, true)]
    [InlineData(SchemaCompatibility.Forward, true, true)]
    [InlineData(SchemaCompatibility.ForwardTransitive, true, false)]
    [InlineData(SchemaCompatibility.Full, true, true)]
    [InlineData(SchemaCompatibility.FullTransitive, false, false)]
    public async Task Register_AFieldAddedOrRemovedInTwoSteps_FollowsTheLevel(
        SchemaCompatibility level, bool adds, bool removes)
    {
        Assert.Equal(
            (adds, removes), (await EvolveAsync("add", "", Required), await EvolveAsync("remove", Required, "")));

        async Task<bool> EvolveAsync(string name, string first, string last)
        {
            var subject = $"{name}-{level}";
            await Registry.UpdateConfigAsync(subject, new() { Compatibility = level });
            await Registry.RegisterAsync(subject, Record("Level", first));
            await Registry.RegisterAsync(subject, Record("Level", Optional));
            var problems = await Registry.CheckCompatibilityAsync(subject, Record("Level", last));
            var registration = Registry.RegisterAsync(subject, Record("Level", last));
            await (problems.Count == 0 ? registration : FailsAsync(IncompatibleSchema, registration));
            return problems.Count == 0;
        }
    }

    [Fact]
    public async Task Check_OneVersionOrAnotherFormat_GivesReasons()
    {
        Assert.Empty(await Registry.CheckCompatibilityAsync("check", Record("Check", ""), SubjectVersion.Latest));
        await Registry.RegisterAsync("check", Record("Check", ""));

        Assert.Contains(
            "version 1", Assert.Single(await Registry.CheckCompatibilityAsync("check", Record("Check", Required), 1)));
        Assert.Contains("format Avro",
            Assert.Single(await Registry.CheckCompatibilityAsync("check", new(SchemaFormat.Json, "{}"))));
        await FailsAsync(UnknownSchemaVersion, Registry.CheckCompatibilityAsync("check", Record("Check", ""), 2));
    }

    [Fact]
    public async Task Delete_SoftAndPermanent_KeepsOrRetiresTheId()
    {
        var schema = Record("Deleted", "");
        var id = (await Registry.RegisterAsync("del", schema)).Id;
        await FailsAsync(SubjectNotSoftDeleted, Registry.DeleteSubjectAsync("del", permanent: true));
        await FailsAsync(SchemaVersionNotSoftDeleted, Registry.DeleteVersionAsync("del", 1, permanent: true));
        Assert.Equal(1, await Registry.DeleteVersionAsync("del", SubjectVersion.Latest));
        await FailsAsync(SchemaVersionSoftDeleted, Registry.DeleteVersionAsync("del", 1));
        await FailsAsync(SubjectSoftDeleted, Registry.DeleteSubjectAsync("del"));
        await FailsAsync(UnknownSubject, Registry.GetVersionAsync("del"));
        Assert.True((await Registry.GetByIdAsync(id)).IsDeleted);
        Assert.Empty(await Registry.ListSubjectsAsync("del"));
        Assert.Equal(["del"], await Registry.ListSubjectsAsync("del", DeletedSchemas.Only));

        Assert.Equal((id, 2), Numbers(await Registry.RegisterAsync("del", schema)));
        Assert.Empty(await Registry.ListSubjectsAsync("del", DeletedSchemas.Only));
        Assert.Equal([2], await Registry.DeleteSubjectAsync("del"));
        Assert.Equal([1, 2], await Registry.DeleteSubjectAsync("del", permanent: true));
        await FailsAsync(UnknownSchema, Registry.GetByIdAsync(id));
        Assert.Equal((id + 1, 1), Numbers(await Registry.RegisterAsync("del", schema)));
    }

    [Fact]
    public async Task References_AreResolvedAndProtectedFromDeletion()
    {
        var (inner, field) = (Record("Inner", Required), """{"name":"i","type":"Inner"}""");
        var outer = Record("Outer", field) with { References = [new("Inner", "inner", SubjectVersion.Latest)] };
        await FailsAsync(InvalidSchema, Registry.RegisterAsync("outer", outer));
        await Registry.RegisterAsync("inner", inner);
        var registered = await Registry.RegisterAsync("outer", outer);
        var inlined = Record("Outer", $$"""{"name":"i","type":{{inner.Text}}}""");

        Assert.Equal([new("Inner", "inner", 1)], registered.Schema.References);
        Assert.Equal(registered.Id, (await Registry.LookupAsync("outer", inlined)).Id);
        Assert.Equal(inlined.Text, (await Registry.GetByIdAsync(registered.Id, "resolved")).Schema.Text);
        Assert.Equal(registered.Id, Assert.Single(await Registry.ListReferrersAsync("inner")).Id);
        await FailsAsync(SchemaReferenced, Registry.DeleteSubjectAsync("inner"));
        await Registry.DeleteSubjectAsync("outer");
        await Registry.DeleteSubjectAsync("inner");
        await FailsAsync(SchemaReferenced, Registry.DeleteSubjectAsync("inner", permanent: true));
    }

    [Fact]
    public async Task References_InTooLongAChain_AreRefused()
    {
        var schema = new SchemaDefinition(SchemaFormat.Json, "{}");
        for (var depth = 0; depth <= 32; depth++)
        {
            await Registry.RegisterAsync($"chain{depth}", schema);
            schema = schema with { References = [new($"{depth}.json", $"chain{depth}", 1)] };
        }

        await FailsAsync(InvalidSchema, Registry.RegisterAsync("chain33", schema));
    }

    [Fact]
    public async Task Modes_RestrictChanges_AndAnImportKeepsItsIds()
    {
        var used = await Registry.RegisterAsync("mode", Record("Mode", ""));
        var (imported, id) = (Record("Imported", Required), used.Id + 1_000);
        await FailsAsync(SubjectModeNotSet, Registry.GetModeAsync("mode", defaultToGlobal: false));
        await FailsAsync(SchemaOperationNotPermitted, Registry.RegisterAsync("mode", imported, id: id));
        await FailsAsync(SchemaOperationNotPermitted, Registry.SetModeAsync("mode", SchemaMode.Import));
        await Registry.SetModeAsync("mode", SchemaMode.Import, force: true);
        await FailsAsync(SchemaOperationNotPermitted, Registry.RegisterAsync("mode", imported, id: used.Id));
        await FailsAsync(SchemaOperationNotPermitted, Registry.RegisterAsync("mode", imported, id: id, version: 1));
        Assert.Equal((id, 7), Numbers(await Registry.RegisterAsync("mode", imported, id: id, version: 7)));
        Assert.Equal((id + 1, 1), Numbers(await Registry.RegisterAsync("mode2", Record("Next", ""))));

        await Registry.SetModeAsync("mode", SchemaMode.ReadOnly);
        Assert.Equal((id, 7), Numbers(await Registry.RegisterAsync("mode", imported)));
        await FailsAsync(SchemaOperationNotPermitted, Registry.RegisterAsync("mode", Record("Imported", "")));
        await FailsAsync(SchemaOperationNotPermitted, Registry.DeleteSubjectAsync("mode"));
        await Registry.SetModeAsync("mode", SchemaMode.ReadWrite);
        await Registry.SetModeAsync(null, SchemaMode.ReadOnlyOverride);
        var overridden = await Registry.GetModeAsync("mode");
        await Registry.DeleteModeAsync(null);
        Assert.Equal(SchemaMode.ReadOnlyOverride, overridden);
    }

    [Fact]
    public async Task Config_WithAliasAndNormalization_AppliesToLookups()
    {
        var registered = await Registry.RegisterAsync("target", Record("Config", """{"type":"int","name":"a"}"""));
        var respelled = Record("Config", """{"name":"a","type":{"type":"int"}}""");
        await FailsAsync(SubjectConfigNotSet, Registry.GetConfigAsync("target", defaultToGlobal: false));
        await Registry.UpdateConfigAsync("target", new() { Normalize = true });
        await Registry.UpdateConfigAsync("alias", new() { Alias = "target" });

        Assert.Equal(Numbers(registered), Numbers(await Registry.LookupAsync("alias", respelled)));
        Assert.Equal(
            new() { Compatibility = SchemaCompatibility.Backward, Normalize = true },
            await Registry.GetConfigAsync("target"));
        await FailsAsync(UnknownSubject, Registry.DeleteSubjectAsync("alias"));
        await Registry.DeleteConfigAsync("alias");
        await FailsAsync(UnknownSubject, Registry.GetVersionAsync("alias"));
    }

    [Fact]
    public async Task List_OverSeveralPages_HonoursOffsetAndLimit()
    {
        var large = new SchemaDefinition(SchemaFormat.Json, $$"""{"title":"{{new string('x', 600_000)}}"}""");
        foreach (var number in Enumerable.Range(0, 6))
        {
            await Registry.RegisterAsync($"page{number}", large);
        }

        var listed = await Registry.ListAsync(
            new() { SubjectPrefix = "page", IncludeDefinitions = true, Offset = 1, Limit = 3 });

        Assert.Equal(["page1", "page2", "page3"], listed.Select(one => one.Subject));
        Assert.All(listed, one => Assert.Equal(large.Text, one.Schema.Text));
    }

    [Fact]
    public async Task EncodeAndDecode_EachPayload_SucceedsOrFailsAlone()
    {
        var version = await Registry.RegisterAsync("codec", Record("Codec", Required));
        var json = new JsonPayload("""{"a":7}"""u8.ToArray()) { Subject = "codec" };
        var encoded = await Registry.EncodeAsync(
            [json, json with { Json = "{"u8.ToArray() }, json with { Subject = "none" },
                json with { Json = new byte[8 << 20] }]);
        var data = encoded[0].Data;
        byte[] header = [1, .. version.Guid.ToByteArray(bigEndian: true)];
        SchemaPayload[] payloads =
            [new(data[..5]), new("text"u8.ToArray()), new(new byte[] { 0, 9, 9, 9, 9 }), new(data[5..], header)];
        var decoded = await Registry.DecodeAsync([.. payloads, .. Enumerable.Repeat(new SchemaPayload(data), 3_000)]);

        Assert.Equal([None, InvalidArgument, UnknownSubject, RecordTooLarge], encoded.Select(one => one.Error));
        Assert.Equal([InvalidArgument, InvalidArgument, UnknownSchema], decoded.Take(3).Select(one => one.Error));
        Assert.All(decoded.Skip(3), one => Assert.Equal(
            ("""{"a":7}""", version.Id, "codec"), (Encoding.UTF8.GetString(one.Data.Span), one.SchemaId, one.Subject)));
    }

    [Fact]
    public async Task Cache_WhenFull_KeepsTheSchemaInUse()
    {
        var cache = new ParsedSchemaCache(bytesMax: 4_000);
        await Registry.RegisterAsync("busy", Record("Busy", ""));
        var busy = Store.Subjects["busy"].Latest!.Schema;
        var parsed = cache.Get(busy);
        for (var i = 0; i < 6; i++)
        {
            var id = (await Registry.RegisterAsync($"cached{i}", Record($"Cached{i}", ""))).Id;
            Assert.Same(parsed, cache.Get(busy));
            cache.Get(Store.Find(id)!);
        }

        Assert.Equal(3, cache.Count);
    }

    internal static SchemaDefinition Record(string name, string fields) =>
        new(SchemaFormat.Avro, $$"""{"type":"record","name":"{{name}}","fields":[{{fields}}]}""");

    private static (int Id, int Version) Numbers(SubjectVersion version) => (version.Id, version.Version);

    private static async Task FailsAsync(ErrorCode expected, Task call) =>
        Assert.Equal(expected, (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code);

    public sealed class Broker : IAsyncLifetime
    {
        internal TestCluster Cluster { get; private set; } = null!;

        internal ClusterLogClient Client { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Cluster = await TestCluster.StartAsync(1, TestContext.Current.CancellationToken);
            Client = Cluster.CreateClient();
        }

        public async ValueTask DisposeAsync()
        {
            await Client.DisposeAsync();
            await Cluster.DisposeAsync();
        }
    }
}
