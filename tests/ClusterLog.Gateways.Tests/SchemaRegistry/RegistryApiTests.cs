using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Gateways.Tests.SchemaRegistry.RegistryClient;

namespace ClusterLog.Gateways.Tests.SchemaRegistry;

/// <summary>Each test is a user with all rights on the subjects that start with its name, written <c>$</c>.</summary>
public sealed class RegistryApiTests(SecureCluster secure) : IAsyncLifetime
{
    private const string Optional = """{"name":"note","type":"string","default":""}""";
    private const string Required = """{"name":"price","type":"int"}""";

    private readonly string _user = $"u{Guid.NewGuid():N}";
    private RegistryClient _api = null!;

    public async ValueTask InitializeAsync()
    {
        foreach (var broker in secure.Cluster.Brokers)
        {
            await broker.WaitForFeatureLevelAsync(FeatureLevel.Schemas, GatewayCluster.Cancellation);
        }

        await secure.Admin.Security.CreateUserAsync(_user, "password");
        await secure.Admin.Security.AddAclsAsync(
            [new($"User:{_user}", AclResourceType.Subject, _user, AclOperation.All) { IsPrefix = true }]);
        await secure.Cluster.SyncAsync();
        _api = new(secure.Cluster, _user) { Name = _user };
    }

    public ValueTask DisposeAsync()
    {
        _api.Dispose();
        return default;
    }

    [Fact]
    public async Task Register_Versions_AreFoundByIdGuidNumberAndContent()
    {
        const string Unset = ""","schemaType":null,"references":[],"metadata":null,"ruleSet":null,"id":-1""";
        var first = await _api.RegisterAsync("$", Record(), Unset);
        await _api.ExpectAsync(Record(), $"GET /schemas/ids/{first}/schema");
        var second = await _api.RegisterAsync("$", Record(Optional));
        Assert.Equal(first, await _api.RegisterAsync(":.:$-copy", Record()));

        var latest = await _api.JsonAsync("GET /subjects/$/versions/latest");
        Assert.Equal((_user, 2, second), ((string?)latest["subject"], (int)latest["version"]!, (int)latest["id"]!));
        var byId = await _api.TextAsync($"GET /schemas/ids/{second}?subject=");
        await _api.ExpectAsync(byId, $"GET /schemas/guids/{latest["guid"]}");
        await _api.ExpectAsync($$"""[{"context":".","id":{{second}}}]""", $"GET /schemas/guids/{latest["guid"]}/ids");
        await _api.ExpectAsync(Record(Optional), "GET /subjects/$/versions/-1/schema");
        Assert.Equal(1, (int)(await _api.JsonAsync("POST /subjects/$?normalize=False", Body(Record())))["version"]!);
        await _api.ExpectAsync("""["$","$-copy"]""", $"GET /schemas/ids/{first}/subjects");
        await _api.ExpectAsync("""[{"subject":"$-copy","version":1}]""", $"GET /schemas/ids/{first}/versions?offset=1");
        await _api.ExpectAsync("""["$"]""", "GET /subjects/?subjectPrefix=:*:$&limit=1");
        await _api.ExpectAsync("[1,2]", "GET //subjects/$/versions?limit=-1");
        var listed = await _api.JsonAsync("GET /schemas?subjectPrefix=$&latestOnly=True");
        Assert.Equal([second, first], listed.AsArray().Select(static one => (int)one!["id"]!));

        await _api.FailsAsync(40401, "GET /subjects/$-none/versions");
        await _api.FailsAsync(40402, "GET /subjects/$/versions/3");
        await _api.FailsAsync(40403, "POST /subjects/$", Body(Record(Required)));
        await _api.FailsAsync(40403, $"GET /schemas/ids/{int.MaxValue}");
        await _api.FailsAsync(42201, "POST /subjects/$/versions", Body("{"));
        await _api.FailsAsync(42202, "GET /subjects/$/versions/0");
    }

    [Fact]
    public async Task Register_OddSubjectsReferencesAndMetadata_AreKept()
    {
        foreach (var name in new[] { "$/a/b.proto", "$%2F", "$ ü+?#&;" })
        {
            var encoded = "$" + Uri.EscapeDataString(name[1..]);
            await _api.RegisterAsync(encoded, Record());
            var found = await _api.JsonAsync($"GET /subjects/{encoded}/versions/1");
            Assert.Equal(_user + name[1..], (string?)found["subject"]);
        }

        const string References = """[{"name":"$","subject":"$%2F","version":1}]""";
        var id = await _api.RegisterAsync(
            "$",
            """{"type":"array","items":"$"}""",
            $$""","references":{{References}},"metadata":{"properties":{"major":"1"} }""");

        await _api.ExpectAsync($"[{id}]", "GET /subjects/$%252F/versions/1/referencedby");
        await _api.FailsAsync(42206, "DELETE /subjects/$%252F");
        var described = await _api.JsonAsync("GET /subjects/$/metadata?key=major&value=1");
        Assert.Equal((id, _user), ((int)described["id"]!, (string?)described["references"]![0]!["name"]));
        await _api.FailsAsync(40403, "GET /subjects/$/metadata?key=major&value=2");
        await _api.FailsAsync(42208, "POST /subjects/$%01/versions", Body(Record()));
    }

    [Fact]
    public async Task Config_OfASubject_DecidesWhatIsCompatible()
    {
        var breaking = Body(Record(Required));
        await _api.RegisterAsync("$", Record());
        await _api.ExpectAsync("""{"is_compatible":false}""", "POST /compatibility/subjects/$/versions/1", breaking);
        var verbose = await _api.JsonAsync("POST /compatibility/subjects/$/versions?verbose=true", breaking);
        Assert.Contains("price", (string?)verbose["messages"]![0]);
        Assert.Contains("price", await _api.FailsAsync(409, "POST /subjects/$/versions", breaking));
        await _api.FailsAsync(40408, "GET /config/$");
        await _api.ExpectAsync("""{"compatibilityLevel":"BACKWARD"}""", "GET /config/$?defaultToGlobal=true");

        const string Update = """{"compatibility":"FORWARD_TRANSITIVE","normalize":true}""";
        await _api.ExpectAsync(Update, "PUT /config/$", Update);
        await _api.JsonAsync("POST /subjects/$/versions", breaking);
        await _api.ExpectAsync("""{"compatibilityLevel":"FORWARD_TRANSITIVE","normalize":true}""", "DELETE /config/$");
        await _api.FailsAsync(40401, "DELETE /config/$");
        await _api.FailsAsync(42203, "PUT /config/$", """{"compatibility":"SIDEWAYS"}""");
        await _api.FailsAsync(40301, "PUT /config", Update);

        await _api.ExpectAsync("""{"mode":"READONLY"}""", "PUT /mode/$", """{"mode":"readonly"}""");
        await _api.FailsAsync(42205, "DELETE /subjects/$");
        await _api.ExpectAsync("""{"mode":"READONLY"}""", "DELETE /mode/$");
        await _api.FailsAsync(40409, "GET /mode/$");
        await _api.FailsAsync(42204, "PUT /mode/$", "{}");
    }

    [Fact]
    public async Task Delete_SoftThenPermanently_HidesThenRemoves()
    {
        var id = await _api.RegisterAsync("$", Record());
        await _api.RegisterAsync("$", Record(Optional));

        await _api.FailsAsync(40407, "DELETE /subjects/$/versions/1?permanent=true");
        await _api.ExpectAsync("1", "DELETE /subjects/$/versions/1");
        await _api.FailsAsync(40406, "DELETE /subjects/$/versions/1");
        await _api.ExpectAsync("[-1,2]", "GET /subjects/$/versions?deleted=true&deletedAsNegative=true");
        await _api.ExpectAsync(Record(), $"GET /schemas/ids/{id}/schema");
        await _api.FailsAsync(40405, "DELETE /subjects/$?permanent=true");
        await _api.ExpectAsync("[2]", "DELETE /subjects/$");
        await _api.FailsAsync(40404, "DELETE /subjects/$");
        await _api.ExpectAsync("[]", "GET /subjects");
        await _api.ExpectAsync("""["$"]""", "GET /subjects?deletedOnly=true");
        await _api.ExpectAsync("[1,2]", "DELETE /subjects/$?permanent=true");
        await secure.Cluster.SyncAsync();
        await _api.FailsAsync(40403, $"GET /schemas/ids/{id}");
    }

    [Fact]
    public async Task Import_LargeSchemas_KeepTheirIdsAndAreListedOverSeveralPages()
    {
        using var admin = new RegistryClient(secure.Cluster, "admin", secure.Cluster.AdminPassword) { Name = _user };

        // Tests that share the cluster get the ids that follow an imported one.
        int[] ids = [700_001, 710_002, 720_003];
        await admin.JsonAsync("PUT /mode/$", """{"mode":"IMPORT"}""");
        foreach (var id in ids)
        {
            var field = $$"""{"name":"f{{id}}","type":"int","doc":"{{new string('x', 600_000)}}"}""";
            Assert.Equal(id, await admin.RegisterAsync("$", Record(field), $""","id":{id},"version":{id % 10 * 2}"""));
        }

        var listed = await _api.JsonAsync("GET /schemas");

        Assert.Equal(ids, listed.AsArray().Select(static one => (int)one!["id"]!));
        await _api.ExpectAsync("[2,4,6]", "GET /subjects/$/versions");
    }

    [Fact]
    public async Task Import_WithTheOtherRegistrysGuid_ResolvesItUntilTheSchemaIsDeleted()
    {
        using var admin = new RegistryClient(secure.Cluster, "admin", secure.Cluster.AdminPassword) { Name = _user };
        var (guid, schema) = (Guid.NewGuid(), Record(Optional));
        await admin.JsonAsync("PUT /mode/$", """{"mode":"IMPORT"}""");

        await admin.RegisterAsync("$", schema, $$""","id":600001,"guid":"{{guid}}" """);

        Assert.Equal(schema, (string?)(await _api.JsonAsync($"GET /schemas/guids/{guid}"))["schema"]);
        Assert.Equal($"{guid}", (string?)(await _api.JsonAsync("GET /schemas/ids/600001"))["guid"]);
        var other = Body(Record(Required), $$""","id":610002,"guid":"{{guid}}" """);
        Assert.Contains("other content", await admin.FailsAsync(42205, "POST /subjects/$/versions", other));
        await admin.JsonAsync("DELETE /subjects/$");
        await admin.JsonAsync("DELETE /subjects/$?permanent=true");
        await secure.Cluster.SyncAsync();
        await _api.FailsAsync(40403, $"GET /schemas/guids/{guid}");
    }

    [Fact]
    public async Task Config_FieldsWithoutEffect_AreKeptThroughUpdatesAndReported()
    {
        await _api.JsonAsync("PUT /config/$", """{"validateRules":false,"compatibilityPolicy":"LENIENT"}""");
        await _api.JsonAsync("PUT /config/$", """{"validateRules":true}""");
        await _api.JsonAsync("PUT /config/$", """{"compatibility":"FULL"}""");

        await _api.ExpectAsync(
            """{"compatibilityLevel":"FULL","validateRules":true,"compatibilityPolicy":"LENIENT"}""", "GET /config/$");
    }

    [Fact]
    public async Task Request_ThatCannotBeServed_GetsTheStandardErrorBody()
    {
        using var anonymous = new RegistryClient(secure.Cluster);
        Assert.Equal("Unauthorized", await anonymous.FailsAsync(401, "GET /subjects"));
        using var challenge = await anonymous.SendAsync("GET /");
        Assert.Equal("Basic", challenge.Headers.WwwAuthenticate.Single().Scheme);

        await _api.FailsAsync(404, "GET /associations/resources/-/orders?resourceType=topic");
        await _api.FailsAsync(404, "GET /metrics");
        await _api.FailsAsync(405, "PUT /subjects", "{}");
        await _api.FailsAsync(400, "POST /subjects/$/versions", "[");
        await _api.FailsAsync(400, "GET /subjects?limit=many");
        await _api.FailsAsync(40301, "POST /subjects/other/versions", Body(Record()));
        await _api.FailsAsync(42208, "PUT /config/:.staging:", "{}");
        _api.Http.DefaultRequestHeaders.ExpectContinue = true;
        await _api.FailsAsync(413, "POST /subjects/$/versions", new string(' ', (5 << 20) + 1));
    }

    [Fact]
    public async Task Compatibility_OfACostlyPattern_PredictsItsRefusal()
    {
        const string Costly = """{"schemaType":"JSON","schema":"{\"pattern\":\"(){2000000000}\"}"}""";

        await _api.ExpectAsync("""{"is_compatible":false}""", "POST /compatibility/subjects/$/versions", Costly);
        Assert.Contains("repeats groups", await _api.FailsAsync(42201, "POST /subjects/$/versions", Costly));
    }

    private string Record(string field = "") =>
        $$"""{"type":"record","name":"{{_user}}","fields":[{{field}}]}""";
}
