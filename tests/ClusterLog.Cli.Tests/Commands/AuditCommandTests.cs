using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class AuditCommandTests
{
    [Theory]
    [InlineData("Login Fetch DeleteTopic")]
    [InlineData("Fetch DeleteTopic", "--last", "2")]
    [InlineData("Login Fetch", "--principal", "bob")]
    [InlineData("Login", "--action", "login")]
    [InlineData("DeleteTopic", "--resource", "topic:", "--outcome", "succeeded")]
    public async Task Audit_Filters_PrintMatchesInTimeOrder(string actions, params string[] filters)
    {
        using var runner = NewRunner();

        Assert.Equal(0, await runner.RunAsync(["audit", "-o", "json", .. filters]));
        Assert.Equal(actions.Split(' '), runner.Output.TrimEnd().Split('\n').Select(static line => $"{JsonNode.Parse(line)!["action"]}"));
        Assert.Contains("is not an audit event", runner.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Audit_Text_EscapesAndShowsRepeats()
    {
        using var runner = NewRunner();

        await runner.RunAsync("audit", "--outcome", "denied");
        Assert.Equal("2030-01-02T00:00:00Z  denied      User:bob  ::1  Fetch  topic:\\u001b  (7x)\n", runner.Output);
    }

    [Fact]
    public async Task Audit_NoTopic_NamesTheSetting()
    {
        using var runner = new CommandRunner();

        Assert.NotEqual(0, await runner.RunAsync("audit"));
        Assert.Contains("Audit.Enabled", runner.Error, StringComparison.Ordinal);
    }

    private static CommandRunner NewRunner()
    {
        var cluster = new MemoryCluster().With("__audit", 3);
        string[] values =
        [
            """{"time":"2030-01-03T00:00:00Z","principal":"User:admin","action":"DeleteTopic","resource":"topic:t","outcome":"succeeded"}""",
            """{"time":"2030-01-01T00:00:00Z","principal":"User:bob","action":"Login","resource":"user:bob","outcome":"succeeded"}""",
            """{"time":"2030-01-02T00:00:00Z","principal":"User:bob","host":"::1","action":"Fetch","resource":"topic:\u001b","outcome":"denied","count":7}""",
            "", "[]", "null", """{"time":1}""", """{"time":"x"}""",
        ];
        foreach (var value in values)
        {
            cluster.Append(new ProducerRecord { Topic = "__audit", Value = Encoding.UTF8.GetBytes(value) }, static _ => { });
        }

        return new() { Cluster = cluster };
    }
}
