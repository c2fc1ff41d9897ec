using System.Collections;
using ClusterLog.Broker.Hosting;
using ClusterLog.Client;
using ClusterLog.Features;
using ClusterLog.Server.Commands;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Server.Tests;

public sealed class RecoverCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-test-");
    private readonly int _port = FreePorts.FindBase();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(2, "broker ids, such as 2,3", "--lost", "2;3")]
    [InlineData(2, "only one of the two", "--save-report", "file", "--execute")]
    [InlineData(1, "has no data", "--lost", "2", "--execute")]
    [InlineData(1, "absent.report", "--report", "absent.report")]
    public async Task Recover_BadInput_IsRefusedAndCreatesNothing(int code, string message, params string[] args)
    {
        await ExpectAsync(code, message, args);
        Assert.Empty(_folder.GetFileSystemInfos());
    }

    [Fact]
    public async Task Recover_WithoutEveryConfirmation_ChangesNothing()
    {
        await using (BrokerHost first = await StartAsync(1), second = await StartAsync(2))
        {
            while (first.Metadata.Snapshot.ClusterId == 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
            }

            await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = [$"127.0.0.1:{_port}"] });
            await client.Admin.CreateTopicAsync("single", partitions: 2, replicas: 1, Cancel);
            await client.Admin.CreateTopicAsync("orders", partitions: 1, replicas: 2, Cancel);
            await using var producer = client.CreateProducer();
            await producer.ProduceAsync(new ProducerRecord("orders", "apples"u8.ToArray()), Cancel);
            await ExpectAsync(1, "in use", "--lost", "2", "--execute");
        }

        var (before, report) = (Files(), Path.Combine(_folder.FullName, "report"));
        await ExpectAsync(1, "expected [2], found []", "--execute");
        await ExpectAsync(0, "orders/0: records from offset 1 on", "--lost", "2");
        await ExpectAsync(1, "add --discard-unrecoverable", "--lost", "2", "--execute");
        await ExpectAsync(0, "Wrote the report", "--save-report", report);
        await ExpectAsync(1, "2 reports of broker 1", "--report", report, report);
        Assert.Equal(before, Files());

        await ExpectAsync(0, "Recovered broker 1", "--lost", "2", "--report", report, "--execute", "--discard-unrecoverable");
        await ExpectAsync(0, "Nothing to recover", "--lost", "2", "--execute");
    }

    private (string, DateTime)[] Files() =>
        [.. Directory.GetFiles(Path.Combine(_folder.FullName, "1"), "*", SearchOption.AllDirectories).Order().Select(static file => (file, File.GetLastWriteTimeUtc(file)))];

    private string[] SettingsOf(int broker)
    {
        var port = _port + (10 * (broker - 1));
        return
        [
            "--broker-id", $"{broker}", "--data-dir", Path.Combine(_folder.FullName, $"{broker}"), "--set", "Storage.WalFileBytes=20MiB",
            "--client-listen", $"127.0.0.1:{port}", "--peer-listen", $"127.0.0.1:{port + 1}", "--http-listen", $"127.0.0.1:{port + 2}",
            "--cluster", $"1=127.0.0.1:{_port + 1},2=127.0.0.1:{_port + 11}",
        ];
    }

    private Task<BrokerHost> StartAsync(int broker)
    {
        var run = new RunCommand(new ServerConsole(TextWriter.Null, TextWriter.Null, new Hashtable()));
        return BrokerHost.StartAsync(
            run.Load(run.Command.Parse(SettingsOf(broker))).Options.Broker, BrokerFeatures.All,
            NullLoggerFactory.Instance, TimeProvider.System, Cancel);
    }

    private async Task ExpectAsync(int code, string message, params string[] args)
    {
        using var output = new StringWriter();
        var actual = await ServerCommand.InvokeAsync(["recover", .. SettingsOf(1), .. args], new ServerConsole(output, output, new Hashtable()));
        Assert.True(actual == code && output.ToString().Contains(message, StringComparison.Ordinal), $"exit code {actual}: {output}");
    }
}
