using ClusterLog.Client;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.SchemaRegistry;
using static ClusterLog.Gateways.Tests.Access.AccessCluster;

namespace ClusterLog.Gateways.Tests.Access;

[Trait("Category", "Sweep")]
public sealed class RegistryAccessTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const string Suffix = "-rest-value";
    private const string Subject = AccessScene.Own + Suffix;
    private const string Read = $"Read Subject {Subject}";
    private const string Alter = $"AlterConfigs Subject {Subject}";
    private const string Public = "It says nothing about any subject.";
    private const string Schema = """{"schema":"\"double\""}""";
    private const string Version = "/subjects/{subject}/versions/{version}";

    private static readonly AccessTable Table = new(["403"],
    [
        .. new[] { "GET /", "POST /", "GET /contexts", "GET /schemas/types", "GET /v1/metadata/id" }
            .Append("GET /v1/metadata/version")
            .Select(static route => Of(route, "") with { OpenBecause = Public }),
        .. new[] { "GET /schemas", "GET /subjects" }.Select(static route => Of(route, Read) with { Lists = Subject }),
        .. new[]
        {
            "/schemas/ids/{id}", "/schemas/ids/{id}/schema", "/schemas/ids/{id}/subjects", "/schemas/ids/{id}/versions",
            "/schemas/guids/{guid}", "/schemas/guids/{guid}/ids", "/subjects/{subject}/metadata",
            "/subjects/{subject}/versions", Version, $"{Version}/schema", $"{Version}/referencedby",
        }.Select(static path => Of($"GET {path}", Read)),
        Of("GET /schemas/ids/{id}: by the topic", "Read Topic b-shop-rest"),
        Of("POST /subjects/{subject}", Read, Schema),
        Of("POST /compatibility/subjects/{subject}/versions", Read, Schema),
        Of($"POST /compatibility{Version}", Read, Schema),
        Of("POST /subjects/{subject}/versions", $"Write Subject {Subject}", Schema),
        Of("POST /subjects/{subject}/versions: by the topic", "Write Topic b-shop-rest", Schema),
        Of("DELETE /subjects/{subject}", $"Delete Subject {Subject}"),
        Of($"DELETE {Version}", $"Delete Subject {Subject}"),
        .. Settings("/config", """{"compatibility":"BACKWARD"}"""),
        .. Settings("/mode", """{"mode":"READWRITE"}"""),
    ]);

    public static TheoryData<string> Operations => Table.Names;

    [Fact]
    public void Table_CoversEveryRoute() => Table.AssertCovers(RegistryRoutes.All.Select(static route => route.Name));

    [Theory]
    [MemberData(nameof(Operations), DisableDiscoveryEnumeration = true)]
    public async Task Route_NeedsItsRights_AndRevealsNoOtherName(string name)
    {
        var schemas = cluster.Scene.Admin.Schemas;
        await cluster.Host.WaitForFeatureLevelAsync(FeatureLevel.Schemas, Token);
        await RegisterAsync(schemas, $"{AccessScene.Canary}-rest");
        await RegisterAsync(schemas, Subject);
        await schemas.UpdateConfigAsync(Subject, new() { Compatibility = SchemaCompatibility.Full }, Token);
        await schemas.SetModeAsync(Subject, SchemaMode.ReadWrite, cancellationToken: Token);

        await Table.CheckAsync(cluster, name);
    }

    private static Task<SubjectVersion> RegisterAsync(SchemaAdmin schemas, string subject) =>
        schemas.RegisterAsync(subject, new(SchemaFormat.Avro, "\"double\""), cancellationToken: Token);

    private static Operation[] Settings(string path, string body) =>
    [
        Of($"GET {path}", "") with { OpenBecause = "The registry's settings apply to every user's subjects." },
        Of($"PUT {path}", "AlterConfigs Cluster *", body),
        Of($"DELETE {path}", "AlterConfigs Cluster *"),
        Of($"GET {path}/{{subject}}", $"DescribeConfigs Subject {Subject}"),
        Of($"PUT {path}/{{subject}}", Alter, body),
        Of($"DELETE {path}/{{subject}}", Alter),
    ];

    private static Operation Of(string route, string rights, string body = "") => new(route, rights, async call =>
    {
        var words = route.Split(": ")[0].Split(' ');
        var known = await call.Cluster.Scene.Admin.Schemas.GetVersionAsync(
            $"{AccessScene.Canary}-rest", cancellationToken: Token);
        var path = words[1].Split('/').Select(segment => segment switch
        {
            "{subject}" => call.Name + Suffix,
            "{version}" => "latest",
            "{id}" => $"{known.Id}",
            "{guid}" => $"{known.Guid}",
            _ => segment,
        });
        using var request = new HttpRequestMessage(
            new(words[0]), call.Cluster.Gateways.RegistryUrl() + string.Join('/', path));
        request.Content = new StringContent(body);
        request.Headers.Authorization = Basic(call.User);
        using var response = await call.Cluster.Http.SendAsync(request, Token);
        var code = response.IsSuccessStatusCode ? Answer.Ok : $"{(int)response.StatusCode}";
        return new(code, await response.Content.ReadAsStringAsync(Token));
    });
}
