using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Kafka;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Server.Hosting;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.SchemaRegistry;

[Trait("Category", "Sweep")]
public sealed class RegistryLinkTests
{
    private const string Inner = """{"type":"record","name":"Inner","fields":[]}""";
    private const string Outer = """{"type":"record","name":"Outer","fields":[{"name":"a","type":"Inner"}]}""";

    [Fact]
    public async Task Link_FromTheRegistryPort_CopiesEveryVersionWithItsIdAndSettings()
    {
        using var port = new ReservedPort();
        port.AllowListener();
        await using var source = await StartAsync(
            1, one => one.Kafka.Listen = new(Host, port.Number), kafka: static services => new KafkaProtocol(services));
        await using var target = await StartAsync(1, static options =>
        {
            LinkHosting.AddTo(options);
            options.Links.AllowedSources = Host;
        });
        await source.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Links, Cancellation);
        await target.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Links, Cancellation);
        using RegistryClient there = new(source), here = new(target);
        (string Subject, SchemaDefinition Schema)[] versions =
        [
            ("shared/in ner", new(SchemaFormat.Avro, Inner)),
            ("orders-value", new(SchemaFormat.Avro, Outer) { References = [new("Inner", "shared/in ner", 1)] }),
            ("json", new(SchemaFormat.Json, """{"type":"object"}""")),
            ("proto", new(SchemaFormat.Protobuf, """syntax = "proto3"; message A { string b = 1; }""")),
            ("gone", new(SchemaFormat.Avro, Inner)),
        ];
        foreach (var (subject, schema) in versions)
        {
            await source.Client.Admin.Schemas.RegisterAsync(subject, schema, cancellationToken: Cancellation);
        }

        await there.ExpectAsync("[1]", "DELETE /subjects/gone");
        await there.ExpectAsync("""{"compatibility":"FULL"}""", "PUT /config/json", """{"compatibility":"FULL"}""");
        var link = new LinkDefinition("move", LinkProtocol.Kafka, [$"{Host}:{port.Number}"], ["*"])
        {
            RegistryUrl = source.RegistryUrl(),
        };

        var findings = await target.Client.Admin.Links.CheckAsync(link, null, Cancellation);
        await target.Client.Admin.Links.CreateAsync(link, null, Cancellation);

        Assert.Equal("The link copies 5 subjects.", Assert.Single(findings, one => one.Kind == "schema").Message);
        string[] paths = ["subjects", "schemas?deleted=true", "config/json", "config"];
        foreach (var path in paths)
        {
            var expected = await there.TextAsync($"GET /{path}");
            await UntilAsync(async () =>
            {
                using var response = await here.SendAsync($"GET /{path}");
                return await response.Content.ReadAsStringAsync(Cancellation) == expected;
            });
        }
    }
}
