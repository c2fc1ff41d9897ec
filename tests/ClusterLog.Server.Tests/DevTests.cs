using System.Net;
using System.Net.Sockets;
using ClusterLog.Server.Tests.Docs;

namespace ClusterLog.Server.Tests;

/// <summary>`dev` and `run` as processes: they start, become ready, and end as they should.</summary>
public sealed class DevTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly string _data = Directory.CreateTempSubdirectory("clusterlog-dev-").FullName;
    private readonly CancellationTokenSource _timeout =
        CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);

    public DevTests() => _timeout.CancelAfter(Patience);

    private CancellationToken Cancellation => _timeout.Token;

    public void Dispose()
    {
        _timeout.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    [Theory]
    [InlineData("TERM")]
    [InlineData("INT")]
    [Trait("Category", "Sweep")]
    public async Task Dev_Signalled_WasReadyByOneLineAndStopsWith0(string signal)
    {
        var ports = FreePorts.FindBase();
        await using var dev = StartDev(ports, _data);

        var line = await dev.ReadyLine.WaitAsync(Cancellation);

        Assert.StartsWith(
            $"ClusterLog is ready: 3 brokers at 127.0.0.1:{ports},127.0.0.1:{ports + 10},127.0.0.1:{ports + 20}",
            line,
            StringComparison.Ordinal);
        using var client = new HttpClient();
        foreach (var http in (int[])[ports + 2, ports + 12, ports + 22])
        {
            using var ready = await client.GetAsync($"http://127.0.0.1:{http}/health/ready", Cancellation);
            Assert.Equal(HttpStatusCode.OK, ready.StatusCode);
            var metrics = await client.GetStringAsync($"http://127.0.0.1:{http}/metrics", Cancellation);
            Assert.Contains("\nclusterlog_broker_groups_without_leader 0\n", metrics);
            Assert.Contains("\nclusterlog_broker_wal_state 0\n", metrics);
            Assert.Equal(3, metrics.Split("\nclusterlog_broker_peer_connected{peer=").Length);
            MetricsDocument.AssertHasAllOf(metrics);
        }

        await dev.SignalAsync(signal, Cancellation);
        Assert.Equal(0, await dev.ExitCodeAsync(Cancellation));
        Assert.Empty(dev.Error);
        Assert.Equal(
            [
                line, $"Console: http://127.0.0.1:{ports + 2}/ (HTTP API at /api/v1/topics)", $"Kafka: bootstrap.servers=127.0.0.1:{ports + 3}",
                $"AMQP: amqp://127.0.0.1:{ports + 4}", $"Kinesis, SQS and SNS: http://127.0.0.1:{ports + 5}",
                $"Schema registry: http://127.0.0.1:{ports + 6}",
                $"Redis: redis://127.0.0.1:{ports + 7}",
                $"Google Pub/Sub: PUBSUB_EMULATOR_HOST=127.0.0.1:{ports + 8}",
                $"RabbitMQ management API: http://127.0.0.1:{ports + 9}",
                "CLI: if clusterlog is not installed, run it from a clone: "
                    + "dotnet run -c Release --project src/ClusterLog.Cli -- --help",
            ],
            dev.Output);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Dev_DataDirectoryOrAddressInUse_IsRefusedInWordsWith1()
    {
        var ports = FreePorts.FindBase();
        await using var first = StartDev(ports, _data);
        await first.ReadyLine.WaitAsync(Cancellation);

        await using var sameData = StartDev(ports + 3, _data);
        Assert.Equal(1, await sameData.ExitCodeAsync(Cancellation));
        var data = Assert.Single(sameData.Error);
        Assert.StartsWith("clusterlog-server: broker 1 cannot start: ", data, StringComparison.Ordinal);
        Assert.Contains(Path.Combine(_data, "broker-1"), data);

        var used = Path.Combine(_data, "other");
        Directory.CreateDirectory(Path.Combine(used, "broker-1"));
        await using var samePorts = StartDev(ports, used);
        Assert.Equal(1, await samePorts.ExitCodeAsync(Cancellation));
        var address = Assert.Single(samePorts.Error);
        Assert.StartsWith("clusterlog-server: broker 1 cannot start: ", address, StringComparison.Ordinal);
        Assert.EndsWith(
            $"clients on 127.0.0.1:{ports}: the address is already in use", address, StringComparison.Ordinal);
        Assert.Empty(samePorts.Output);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(11)]
    [InlineData(22)]
    [Trait("Category", "Sweep")]
    public async Task Dev_FirstStartWithAPortInUse_NamesTheOptionAndWritesNothing(int offset)
    {
        var ports = FreePorts.FindBase();
        using var taken = new TcpListener(IPAddress.Loopback, ports + offset);
        taken.Start();

        await using var dev = ServerProcess.Start("dev", "--secure", "--port-base", $"{ports}", "--data-dir", _data);

        Assert.Equal(1, await dev.ExitCodeAsync(Cancellation));
        Assert.Equal(
            $"clusterlog-server: cannot listen on 127.0.0.1:{ports + offset}: the address is already in use or not "
                + "permitted. Choose other ports with --port-base.",
            Assert.Single(dev.Error));
        Assert.Empty(Directory.GetFileSystemEntries(_data));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Dev_LowOpenFileLimit_NamesTheLimitBeforeAnyOtherError()
    {
        var ports = FreePorts.FindBase();
        using var taken = new TcpListener(IPAddress.Loopback, ports);
        taken.Start();

        await using var dev = ServerProcess.Start([], ["dev", "--port-base", $"{ports}", "--data-dir", _data], 512);

        Assert.Equal(1, await dev.ExitCodeAsync(Cancellation));
        Assert.Equal(
            "clusterlog-server: the open-file limit is 512, so dev may run out of files. "
                + "Raise it to 1024 or more with ulimit -n.",
            dev.Error[0]);
    }

    [Theory]
    [InlineData("2", "one")]
    [InlineData("1", "two")]
    [Trait("Category", "Sweep")]
    public async Task Run_DirectoryOfAnotherBrokerOrCluster_IsRefusedInWordsWith1(string id, string cluster)
    {
        await using (var owner = StartRun("1", "one"))
        {
            await owner.WaitForOutputAsync("is ready", Cancellation);
            await owner.SignalAsync("TERM", Cancellation);
            Assert.Equal(0, await owner.ExitCodeAsync(Cancellation));
        }

        await using var other = StartRun(id, cluster);
        Assert.Equal(1, await other.ExitCodeAsync(Cancellation));
        var line = Assert.Single(other.Error);
        Assert.StartsWith($"clusterlog-server: broker {id} cannot start: ", line, StringComparison.Ordinal);
        Assert.Contains(_data, line);
    }

    private static ServerProcess StartDev(int ports, string data) =>
        ServerProcess.Start("dev", "--port-base", $"{ports}", "--data-dir", data);

    // The only member of its cluster, on ports that the system picks: nobody has to reach it.
    private ServerProcess StartRun(string id, string cluster) => ServerProcess.Start(
        "run", "--broker-id", id, "--cluster-name", cluster, "--cluster", $"{id}=127.0.0.1:9401", "--data-dir", _data,
        "--client-listen", "127.0.0.1:0", "--peer-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0");
}
