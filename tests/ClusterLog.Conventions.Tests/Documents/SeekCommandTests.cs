using System.Text;
using ClusterLog.Cli;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Testing;
using ClusterLog.Conventions.Tests.Sources;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>The seek of docs/guides/queues/inspecting.md does to a real broker what the page says.</summary>
public class SeekCommandTests
{
    private const string Seek = "clusterlog subscription seek send-mails --to -1h";
    private const string Consume = "clusterlog subscription consume send-mails";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Seek_AnHourBack_BringsAgainWhatWasDoneSince_AndLeavesEarlierRecordsAsTheyAre()
    {
        Assert.Contains(Seek, Checkout.Read("docs/guides/queues/inspecting.md"), StringComparison.Ordinal);
        await using var cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["mails"] }, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync("send-mails", "mails", cancellationToken: Cancelled);
        await using var producer = client.CreateProducer();
        foreach (var minutes in (int[])[120, 61, 55, 1])
        {
            var time = TimeProvider.System.GetUtcNow().AddMinutes(-minutes);
            await producer.ProduceAsync(new ProducerRecord("mails", Encoding.UTF8.GetBytes($"{minutes}")) { Timestamp = time }, Cancelled);
        }

        await using (var worker = client.OpenWorker("send-mails"))
        {
            // All are done but the oldest, which is given back.
            var tasks = await worker.ReceiveAsync(10, cancellationToken: Cancelled);
            Assert.Equal(4, tasks.Count);
            await worker.AckAsync([.. tasks.Skip(1)], Cancelled);
        }

        await RunAsync(Seek, cluster);
        Assert.Equal("120\n55\n1\n", await RunAsync(Consume, cluster));
        Assert.Empty(await RunAsync(Consume, cluster));
    }

    private static async Task<string> RunAsync(string command, TestCluster cluster)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var line = new CommandLine(new CliHost { Console = new CliConsole { Input = Stream.Null, Output = output, Error = error } });
        var code = await line.RunAsync([.. command.Split(' ')[1..], "--bootstrap", cluster.Bootstrap[0]], Cancelled);
        Assert.True(code == ExitCode.Success, $"{command}: {error}");
        return Encoding.UTF8.GetString(output.ToArray());
    }
}
