using ClusterLog.Client;
using ClusterLog.Server.Logging;
using Serilog.Events;

namespace ClusterLog.Server.Tests;

public sealed class UserTextTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("clusterlog-text-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact(Timeout = 120_000)]
    [Trait("Category", "Sweep")]
    public async Task Broker_UnusualClientText_IsEscapedInTheLogOrRejectedWithItsLimit()
    {
        var (port, cancellation) = (FreePorts.FindBase(), TestContext.Current.CancellationToken);
        await using var server = ServerProcess.Start("dev", "--data-dir", _data, "--port-base", $"{port}", "--log-level", "debug");
        await server.WaitForOutputAsync("ClusterLog is ready", cancellation);
        await using var client = Connect("one\e[2J\ntwo");
        await using var longNamed = Connect(new string('c', 5_000));

        var filter = new Dictionary<string, string> { ["filter"] = new('f', 60_000) };
        await AssertRejectedAsync(
            "the setting filter is 60000 bytes long; the limit is 4096 bytes",
            client.Admin.AlterSubscriptionAsync("s", filter, cancellation));
        await AssertRejectedAsync(
            "ccc...' is 5000 bytes long; the limit is 4096 bytes", longNamed.Admin.ListTopicsAsync(cancellation));

        await server.WaitForOutputAsync("client one", cancellation);
        Assert.Contains(server.Output, line => line.Contains(@"client one\u001b[2J\ntwo", StringComparison.Ordinal));

        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri($"http://127.0.0.1:{port + 2}/a%1B%0Ab"), cancellation);
        await server.WaitForOutputAsync("responded 404", cancellation);
        Assert.Contains(server.Output, line => line.Contains(@"HTTP GET /a\u001b\nb responded 404", StringComparison.Ordinal));

        ClusterLogClient Connect(string name) =>
            new(new ClusterLogClientOptions { Bootstrap = [$"tcp://127.0.0.1:{port}"], ClientName = name });
    }

    [Fact]
    public void Enrich_ExceptionWithUserText_IsEscapedAndIndented()
    {
        var entry = new LogEvent(default, LogEventLevel.Error, new IOException("a\e\nb"), MessageTemplate.Empty, []);

        new EscapingEnricher().Enrich(entry, propertyFactory: null!);

        Assert.Equal(new ScalarValue("  System.IO.IOException: a\\u001b\n  b\n"), entry.Properties[EscapingEnricher.ExceptionProperty]);
    }

    private static async Task AssertRejectedAsync(string expected, Task request) =>
        Assert.Contains(expected, (await Assert.ThrowsAsync<ClusterLogException>(() => request)).Message, StringComparison.Ordinal);
}
