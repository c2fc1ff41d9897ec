using System.Collections.Concurrent;
using System.Diagnostics;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Features;
using ClusterLog.Replication.Foundation;
using Confluent.Kafka;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Kafka.Tests;

/// <summary>In-process brokers with Kafka listeners. One with three brokers is shared by the assembly.</summary>
public class KafkaCluster : IAsyncLifetime
{
    private const string Host = "127.0.0.1";

    private readonly List<ReservedPort> _ports = [];
    private readonly FaultLog _log = new();
    private BrokerOptions[] _options = [];

    public static TimeSpan Patience => TimeSpan.FromSeconds(90);

    public static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public int Size { get; init; } = 3;

    /// <summary>False for a test that waits for an election timeout. See <see cref="SteadyLeaders"/>.</summary>
    public bool KeepsLeaders { get; init; } = true;

    public string Folder { get; } = Directory.CreateTempSubdirectory("clusterlog-kafka-").FullName;

    public ClusterLogClient Native { get; private set; } = null!;

    /// <summary>Exceptions that the brokers logged as errors.</summary>
    public IEnumerable<string> Faults => _log.Faults;

    /// <summary>Messages that the brokers logged as warnings.</summary>
    public IEnumerable<string> Warnings => _log.Warnings;

    internal BrokerHost[] Hosts { get; private set; } = [];

    internal ConcurrentDictionary<int, ClientServices> Services { get; } = [];

    internal KafkaProtocol Protocol { get; private set; } = null!;

    public static string NewName() => $"t{Guid.NewGuid():N}";

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var watch = Stopwatch.StartNew(); !await condition(); await timer.WaitForNextTickAsync(Cancelled))
        {
            Assert.True(watch.Elapsed < Patience, "The condition did not become true.");
        }
    }

    public static Task UntilAsync(Func<bool> condition) => UntilAsync(() => Task.FromResult(condition()));

    public virtual async ValueTask InitializeAsync()
    {
        // Confluent's consumers block their threads.
        ThreadPool.SetMinThreads(32, 32);
        PeerAddress[] members = [.. Enumerable.Range(1, Size).Select(id => new PeerAddress(id, Host, Reserve().Port))];
        _options = Array.ConvertAll(members, member => new BrokerOptions
        {
            BrokerId = member.BrokerId,
            Cluster = members,
            ClientListen = Reserve(),
            PeerListen = member.ToListenAddress(),
            HttpListen = Reserve(),
            Kafka = { Listen = Reserve(), AutoCreateTopics = true },
            DataDirectory = Path.Combine(Folder, $"{member.BrokerId}"),
            Shards = 1,
            Storage = { TailBytesMax = 32L << 20, WalFileBytes = 20L << 20, WalSpareFilesMax = 1, SkipsSync = true },
        });
        var client = new ClusterLogClientOptions { Bootstrap = [.. _options.Select(one => $"{one.ClientListen}")] };
        foreach (var options in _options)
        {
            Configure(options, client);
            if (KeepsLeaders)
            {
                SteadyLeaders.Apply(options);
            }
        }

        _ports.ForEach(port => port.AllowListener());
        (Native, Hosts) = (new(client), new BrokerHost[Size]);
        await Task.WhenAll(members.Select(member => StartAsync(member.BrokerId)));
        await UntilAsync(() => Hosts.All(host => host.Metadata.Snapshot.Brokers.Values.Count(one => one.KafkaAddress.Length > 0) == Size));
    }

    public virtual async ValueTask DisposeAsync()
    {
        await Native.DisposeAsync();
        await Task.WhenAll(_options.Select(options => KillAsync(options.BrokerId)));
        _ports.ForEach(port => port.Dispose());
        _log.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    public async Task StartAsync(int broker) => Hosts[broker - 1] = await BrokerHost.StartAsync(
        _options[broker - 1], BrokerFeatures.All,
        _log, TimeProvider.System, Cancelled,
        kafka: services => Protocol = new(Services[broker] = services));

    public async Task KillAsync(int broker) => await Hosts[broker - 1].DisposeAsync();

    /// <summary>Waits until every broker has applied what any has.</summary>
    public Task SettleAsync() =>
        Task.WhenAll(Hosts.Select(host => host.Metadata.WaitForVersionAsync(new(Hosts.Max(one => one.Metadata.Snapshot.Version.Value)), Cancelled)));

    public async Task<string> CreateTopicAsync(int partitions = 1)
    {
        var name = NewName();
        await Native.Admin.CreateTopicAsync(name, partitions, cancellationToken: Cancelled);
        await SettleAsync();
        return name;
    }

    /// <summary>librdkafka's settings, given as name=value. Later ones win.</summary>
    public Dictionary<string, string> Config(params string[] settings) =>
        settings.Prepend("log_level=0").Prepend($"bootstrap.servers={string.Join(',', _options.Select(one => one.Kafka.Listen))}")
            .Select(setting => setting.Split('=', 2)).GroupBy(pair => pair[0]).ToDictionary(same => same.Key, same => same.Last()[1]);

    public IProducer<string?, string?> Producer(params string[] settings) =>
        new ProducerBuilder<string?, string?>(Config(["enable.idempotence=true", "message.timeout.ms=90000", .. settings])).Build();

    public IConsumer<string?, string?> Consumer(params string[] settings) => new ConsumerBuilder<string?, string?>(
        Config([$"group.id={NewName()}", "enable.auto.commit=false", "auto.offset.reset=earliest", "check.crcs=true", .. settings])).Build();

    public IAdminClient Admin(params string[] settings) => new AdminClientBuilder(Config(settings)).Build();

    /// <summary>Reads records of partition 0 with a Kafka consumer.</summary>
    public ConsumeResult<string?, string?>[] Read(string topic, int count, long from = 0)
    {
        using var consumer = Consumer();
        consumer.Assign(new TopicPartitionOffset(topic, 0, from));
        return [.. Enumerable.Range(0, count).Select(_ => consumer.Consume(Patience) ?? throw new TimeoutException("No record arrived."))];
    }

    public ValueTask<ConsumedRecord[]> ReadNativeAsync(string topic) =>
        Native.ConsumeAsync(new() { Topic = topic, From = StartPosition.Earliest, UntilEnd = true }, Cancelled).ToArrayAsync(Cancelled);

    internal RawClient Connect(int broker = 1) => new(_options[broker - 1].Kafka.Listen!.ToEndPoint());

    internal virtual void Configure(BrokerOptions broker, ClusterLogClientOptions client)
    {
    }

    private ListenAddress Reserve()
    {
        _ports.Add(new());
        return new(Host, _ports[^1].Number);
    }

    private sealed class FaultLog : ILoggerFactory, ILogger
    {
        public ConcurrentQueue<string> Faults { get; } = [];

        public ConcurrentQueue<string> Warnings { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel == LogLevel.Warning)
            {
                Warnings.Enqueue($"{state}");
            }
            else if (logLevel >= LogLevel.Error && exception is not null)
            {
                Faults.Enqueue($"{state}: {exception}");
            }
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => Faults.Clear();
    }
}

/// <summary>One broker, which leads everything, for tests on the wire.</summary>
public sealed class SingleBroker : KafkaCluster
{
    public SingleBroker() => Size = 1;
}
