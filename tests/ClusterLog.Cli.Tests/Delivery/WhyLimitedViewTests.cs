using System.Text.Json;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Delivery;

/// <summary>`why` where rights or brokers are missing.</summary>
[Trait("Category", "Sweep")]
public sealed class WhyLimitedViewTests : IDisposable
{
    private readonly string _passwordFile = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_passwordFile);

    [Fact]
    public async Task Why_AsAUserWithoutRights_NamesEachAndRevealsNothing()
    {
        await File.WriteAllTextAsync(_passwordFile, "a long enough password", Token);
        await using var cluster = await TestCluster.StartAsync(new() { Configure = Secure }, Token);
        await RunAsync("admin", $"user create ann --new-password-file {_passwordFile}");
        await RunAsync("admin", "topic create secret");
        var beforeItExists = await RunAsync("ann", "why q -o json");
        await RunAsync("admin", "subscription create q --topic secret");
        Assert.Equal(beforeItExists, await RunAsync("ann", "why q -o json"));

        var denied = Parse(beforeItExists).Reasons[0];
        Assert.Equal("missing-right", denied.Kind);
        Assert.Equal(["User:ann needs Read on subscription 'q'."], denied.Evidence);
        await RunAsync("admin", denied.Commands[0]["clusterlog ".Length..]);

        var withHiddenTopic = await RunAsync("ann", "why q -o json");
        Assert.DoesNotContain("secret", withHiddenTopic, StringComparison.Ordinal);
        Assert.Equal("missing-right", Assert.Single(Parse(withHiddenTopic).Reasons).Kind);

        await RunAsync("admin", "acl add ann --topic secret --operation describe");
        denied = Parse(await RunAsync("ann", "why q -o json")).Reasons[0];
        Assert.Equal(["User:ann needs Read on topic 'secret'."], denied.Evidence);
        await RunAsync("admin", denied.Commands[0]["clusterlog ".Length..]);

        Assert.Equal("no-consumer", Assert.Single(Parse(await RunAsync("ann", "why q -o json")).Reasons).Kind);

        async Task<string> RunAsync(string user, string line) => (await ClusterCli.RunAsync(
            cluster, $"{line} --user {user} --password-file {_passwordFile}", ExitCode.Success, Token)).Output;
    }

    [Fact]
    public async Task Why_WithABrokerDown_NamesThePartitionAndDoesNotGuessAtConsumers()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Brokers = 3 }, Token);
        await using var client = cluster.CreateClient();
        var topic = await client.Admin.CreateTopicAsync("t", new() { Partitions = 3, Replicas = 1 }, Token);
        await client.Admin.CreateSubscriptionAsync("q", "t", null, Token);

        // Placement avoids a broker that is slow at that moment, so not every broker may have a partition.
        var down = topic.Partitions[0].Replicas[0];
        var lost = topic.Partitions.Where(partition => partition.Replicas[0] == down);
        await cluster.StopBrokerAsync(down.Value);

        var answer = Parse((await ClusterCli.RunAsync(cluster, "why q -o json", ExitCode.Success, Token)).Output);

        var reason = Assert.Single(answer.Reasons);
        Assert.Equal("no-leader", reason.Kind);
        Assert.Equal(lost.Select(static one => $"No leader answered for t/{one.Partition}."), reason.Evidence);
        Assert.Contains(
            answer.Unchecked, line => line.Contains($"consumers of broker {down.Value}", StringComparison.Ordinal));
    }

    private static WhyJson Parse(string json) => JsonSerializer.Deserialize<WhyJson>(json, JsonSerializerOptions.Web)!;

    private void Secure(BrokerOptions options)
    {
        options.Authentication.Mode = AuthenticationMode.Required;
        options.Authentication.AdminPasswordFile = _passwordFile;
        options.Authorization.Mode = AuthorizationMode.Enforce;
    }
}
