using System.Net;
using ClusterLog.Client;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Server.Tests;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>A server process with every listener and a heap of 512 MiB. It has the topic <c>t</c>.</summary>
public sealed class SmallHeapServer : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private static readonly string[] Listeners =
    [
        "ClientListen", "PeerListen", "HttpListen", "Kafka.Listen", "Amqp.Listen", "Amqp.Management.Listen",
        "Aws.Listen", "SchemaRegistry.Listen", "Redis.Listen", "PubSub.Listen",
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-heap-");
    private readonly Dictionary<string, ReservedPort> _ports = Listeners.ToDictionary(x => x, _ => new ReservedPort());
    private ServerProcess _process = null!;

    internal ClusterLogClient Client { get; private set; } = null!;

    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };

    /// <summary>The last lines that the server has logged.</summary>
    internal string Log => string.Join('\n', _process.Output.Concat(_process.Error).TakeLast(60));

    internal IPEndPoint this[string setting] => new(IPAddress.Loopback, _ports[setting].Number);

    public async ValueTask InitializeAsync()
    {
        string[] settings =
        [
            "BrokerId=1", $"Cluster=1={this["PeerListen"]}", $"DataDirectory={_folder.FullName}", "Shards=1",
            "Web.Mode=console", "Web.RequestTimeout=4m", "Gateways.RequestTimeout=4m", "Limits.FrameTimeout=4m",
            "Limits.HandshakeTimeout=4m", "Limits.WriteTimeout=4m", "Topics.PartitionsDefault=1",
            .. Listeners.Select(name => $"{name}={this[name]}"),
        ];
        _ports.Values.ToList().ForEach(static port => port.AllowListener());
        _process = ServerProcess.Start(
            [("DOTNET_GCHeapHardLimit", "0x20000000"), ("DOTNET_TieredPGO", "0")],
            ["run", .. settings.SelectMany(static setting => new[] { "--set", setting })]);
        using var timeout = new CancellationTokenSource(Patience);
        while (!await IsReadyAsync())
        {
            Assert.Null(_process.ReadyLine.Exception);
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, timeout.Token);
        }

        Client = new(new() { Bootstrap = [$"{this["ClientListen"]}"], RequestTimeout = Patience });
        await Client.Admin.CreateTopicAsync("t");
        await Client.Admin.CreateTopicAsync("neighbour");
    }

    public async ValueTask DisposeAsync()
    {
        await (Client?.DisposeAsync() ?? default);
        await _process.DisposeAsync();
        Http.Dispose();
        _ports.Values.ToList().ForEach(static port => port.Dispose());
        _folder.Delete(recursive: true);
    }

    /// <summary>Sends requests in a seeded order, while another client produces during and after each.</summary>
    /// <param name="requests">Each returns its answer, which must contain the expected text.</param>
    internal async Task SweepAsync(params (string Expected, Func<Task<string>> Send)[] requests)
    {
        const int Seed = 70;
        var numbered = requests.Index().ToArray();
        new Random(Seed).Shuffle(numbered);
        await using var producer = Client.CreateProducer(new() { DeliveryTimeout = Patience });
        var failures = new List<string>();
        foreach (var (index, (expected, send)) in numbered)
        {
            var sending = Task.Run(send);
            for (var isLast = false; !isLast;)
            {
                isLast = sending.IsCompleted;
                await producer.ProduceAsync(new ProducerRecord("neighbour", new byte[1]), Cancellation);
                await Task.WhenAny(sending, Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System));
            }

            var answer = sending.Exception?.Message ?? await sending;
            if (sending.IsFaulted || !answer.Contains(expected, StringComparison.Ordinal))
            {
                failures.Add($"Request {index} lacks '{expected}': {answer[..Math.Min(answer.Length, 300)]}");
            }
        }

        var log = _process.Output.Concat(_process.Error);
        failures.AddRange(log.Where(static line => line.Contains("OutOfMemory", StringComparison.Ordinal)));
        Assert.True(failures.Count == 0, $"Seed {Seed}:\n{string.Join('\n', failures)}");
    }

    private async Task<bool> IsReadyAsync()
    {
        try
        {
            // The registry answers once the cluster has reached its feature level.
            await Http.GetStringAsync($"http://{this["HttpListen"]}/health/ready");
            await Http.GetStringAsync($"http://{this["SchemaRegistry.Listen"]}/subjects");
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
