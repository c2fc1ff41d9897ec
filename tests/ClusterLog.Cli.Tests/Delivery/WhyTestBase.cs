using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Delivery;

/// <summary>A real broker with the topic "t", on which a test brings about a cause and asks `why`.</summary>
public abstract class WhyTestBase : IAsyncLifetime
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));

    protected TestCluster Cluster { get; private set; } = null!;

    protected ClusterLogClient Client { get; private set; } = null!;

    protected CancellationToken Token => _limit.Token;

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.StartAsync(new() { Topics = ["t"] }, Token);
        Client = Cluster.CreateClient(static options => options.ClientName = "mailer");
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
        _limit.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static ProducerRecord Record(string key = "k") =>
        new("t", "value"u8.ToArray()) { Key = Encoding.UTF8.GetBytes(key) };

    private protected static WhyJson Parse(string json) =>
        JsonSerializer.Deserialize<WhyJson>(json, JsonSerializerOptions.Web)!;

    private protected static string KindsOf(WhyJson answer) =>
        string.Join(' ', answer.Reasons.Select(static reason => reason.Kind));

    private protected static void AssertEvidence(string expected, ReasonJson reason) =>
        Assert.Contains(expected, string.Join('\n', reason.Evidence), StringComparison.Ordinal);

    protected async Task ProduceAsync(params ProducerRecord[] records)
    {
        await using var producer = Client.CreateProducer();
        foreach (var record in records)
        {
            await producer.ProduceAsync(record, Token);
        }
    }

    protected async Task<string> RunAsync(string line) =>
        (await ClusterCli.RunAsync(Cluster, line, ExitCode.Success, Token)).Output;

    protected async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(PollInterval, Token);
        }
    }

    private protected async Task<WhyJson> WhyAsync(string arguments) =>
        Parse(await RunAsync($"why {arguments} -o json"));

    /// <summary>Asserts that the answer has exactly these reasons, and returns the last.</summary>
    private protected async Task<ReasonJson> ExpectAsync(string arguments, string kinds)
    {
        var json = await RunAsync($"why {arguments} -o json");
        var answer = Parse(json);
        Assert.True(KindsOf(answer) == kinds, $"Expected the reasons '{kinds}' in {json}");
        return answer.Reasons[^1];
    }

    /// <summary>Runs the commands of a reason as they were printed, and returns the output of the last.</summary>
    private protected async Task<string> FollowAsync(ReasonJson reason, string options = "")
    {
        var output = "";
        Assert.NotEmpty(reason.Commands);
        foreach (var command in reason.Commands)
        {
            output = await RunAsync(command["clusterlog ".Length..] + options);
        }

        return output;
    }
}
