using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Management;
using ClusterLog.Amqp.Management.Migration;

namespace ClusterLog.Gateways.Tests.Amqp.Migration;

public sealed class DefinitionsReaderTests
{
    private static readonly string Sample = DefinitionsSample.Of("shop");

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void Read_AnExport_TakesItsTopologyAndNamesTheRest(string encodingName)
    {
        var encoding = Encoding.GetEncoding(encodingName);

        var (file, report) = Read([.. encoding.GetPreamble(), .. encoding.GetBytes(Sample)]);

        Assert.Empty(report.Problems);
        Assert.Equal(
            ["Orders:é classic", "jobs quorum"], file.Queues.Select(one => $"{one.Key.Name} {one.Value.Type}"));
        Assert.Equal("amq.fanout", Assert.Single(file.Exchanges).Value.AlternateExchange);
        Assert.Equal(["events", "amq.headers"], file.Bindings.Select(one => one.Source));
        Assert.Equal(["all", "cap"], file.Policies.Select(one => one.Name));
        string[] named =
        [
            "queue 'amq.gen-1'", "to 'amq.gen-1'", "'federation-upstream-set'", "shovel 'move'", "user 'app'",
            "permissions of user 'app'",
        ];
        Assert.Equal(named, report.Warnings, (name, line) => line.Contains(name, StringComparison.Ordinal));
        Assert.DoesNotContain(DefinitionsSample.Secret, report.ToJson().ToJsonString());
    }

    [Fact]
    public void Read_OfAByteLimitThatCanReachAStream_Warns()
    {
        var (_, report) = Read("""
            {"queues": [{"name": "s", "type": "stream"}],
             "policies": [{"name": "p", "pattern": "s", "definition": {"max-length-bytes": 9}}]}
            """u8.ToArray(), "target");

        Assert.Contains("policies do not change streams", Assert.Single(report.Warnings));
    }

    [Fact]
    public void Read_WithSeveralProblems_NamesEach()
    {
        var json = """
            {"exchanges": [{"name": "x", "type": "x-jms-topic"}],
             "queues": [{"name": "a\n", "arguments": {"x-message-ttl": -1}}, 7, {"name": "fine", "vhost": "one"},
                        {"name": "b", "vhost": "two"}, {"name": "fine", "vhost": "one", "durable": false}],
             "bindings": {},
             "policies": [{"name": "p", "pattern": "(", "definition": {"expires": 1}}]}
            """;

        var (file, report) = Read(Encoding.UTF8.GetBytes(json), "target");

        string[] named =
        [
            "exchange 'x'", @"queue 'a\n'", "queue number 2", "queue 'b' in vhost 'two'", "queue 'fine' in vhost 'one'",
            "section 'bindings'", "policy 'p'",
        ];
        Assert.Equal(named, report.Problems.Select(line => line.Split(':')[0]));
        Assert.Equal("target._.fine", Assert.Single(file.Queues).Key.ToStoredName());
    }

    [Fact]
    public void Read_WithAnyValueReplaced_AccountsForEveryQueueAndThrowsNothing()
    {
        string[] values = ["null", "[]", "{}", "[{}]", "\"\"", "-1", "1e999", "true", $"\"{new string('é', 200)}\""];
        for (var seed = 0; seed < 300; seed++)
        {
            var (random, root) = (new Random(seed), JsonNode.Parse(Sample)!);
            var nodes = Descendants(root).ToArray();
            nodes[random.Next(nodes.Length)].ReplaceWith(JsonNode.Parse(values[random.Next(values.Length)]));

            var error = Record.Exception(() =>
            {
                var (file, report) = Read(Encoding.UTF8.GetBytes(root.ToJsonString()));
                var reported = report.Problems.Concat(report.Warnings)
                    .Count(line => line.StartsWith("queue ", StringComparison.Ordinal));
                Assert.Equal((root["queues"] as JsonArray)?.Count ?? 0, file.Queues.Count + reported);
            });
            Assert.True(error is null, $"Seed {seed}: {error}");
        }

        static IEnumerable<JsonNode> Descendants(JsonNode node) =>
            ((node as JsonObject)?.Select(pair => pair.Value) ?? node as JsonArray ?? Enumerable.Empty<JsonNode?>())
                .OfType<JsonNode>()
                .SelectMany(child => Descendants(child).Prepend(child));
    }

    [Fact]
    public void Read_OfMutatedBytes_SucceedsOrIsABadRequest()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var (random, bytes) = (new Random(seed), Encoding.UTF8.GetBytes(Sample));
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);

            var error = Record.Exception(() => Read(seed % 5 == 0 ? bytes[..random.Next(bytes.Length)] : bytes));

            Assert.True(error is null or ManagementException { Status: 400 }, $"Seed {seed}: {error}");
        }
    }

    private static (DefinitionsFile File, ImportReport Report) Read(byte[] bytes, string? host = null)
    {
        var report = new ImportReport();
        return (new DefinitionsReader(host, report, _ => "classic").Read(DefinitionsText.Parse(bytes)), report);
    }
}
