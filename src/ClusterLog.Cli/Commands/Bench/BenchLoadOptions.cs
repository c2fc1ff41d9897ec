using System.CommandLine;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>The options of a benchmark that produces; `bench produce` and `bench latency` differ in their defaults.</summary>
internal sealed class BenchLoadOptions
{
    private const int DefaultRecordBytes = 1024;
    private const int ConnectionsMax = 1_000;

    private readonly Option<string> _topic;
    private readonly Option<int?> _size;
    private readonly Option<long?> _count = Options.Long("--count", "Stop after N records", 1);
    private readonly Option<TimeSpan?> _duration = Options.Duration("--duration", "Stop after this time");
    private readonly Option<TimeSpan?> _warmUp = WarmUpOption();

    private readonly Option<int?> _partitions = Options.Partitions("Partition count, if the topic is created");

    private readonly Option<int?> _replicas = Options.Integer(
        "--replicas", "Replica count, if the topic is created", 1, 100);

    private readonly Option<Dictionary<string, string>?> _config = TopicConfigOption.New();
    private readonly Option<int?> _connections = Options.Integer(
        "--connections", "Number of producers, each with its own connections. Default: 1", 1, ConnectionsMax);

    private readonly Option<int?> _buffer = Options.Size(
        "--buffer-bytes",
        "Maximum unacknowledged bytes per producer. Default: 64MiB",
        1024,
        int.MaxValue);

    private readonly Option<string?> _svg = SvgOption();
    private readonly ProduceSettings _settings;
    private readonly Func<long?, TimeSpan?, (long? Count, TimeSpan? Duration)> _amountOf;

    /// <summary>The options of one command.</summary>
    /// <param name="host">Completes names of topics.</param>
    /// <param name="settings">How to produce.</param>
    /// <param name="recordBytesMin">The smallest value that the benchmark can use.</param>
    /// <param name="amountOf">What count and duration are when one or both are left out.</param>
    public BenchLoadOptions(
        CliHost host,
        ProduceSettings settings,
        int recordBytesMin,
        Func<long?, TimeSpan?, (long? Count, TimeSpan? Duration)> amountOf)
    {
        _topic = TopicArgument.Option(host);
        _size = Options.Size(
            "--record-size", "Size of each value. Default: 1024", recordBytesMin, ProtocolLimits.LargeRecordBytesMax);
        _settings = settings;
        _amountOf = amountOf;
    }

    /// <summary>The option that has charts written.</summary>
    public static Option<string?> SvgOption() => Options.Text(
        "--svg", "FILE", "Write latency and throughput charts to this file");

    /// <summary>The option that has the load run before it is measured.</summary>
    public static Option<TimeSpan?> WarmUpOption() => Options.Duration(
        "--warm-up", "Run the load for this time before measuring. Default: no warm-up");

    /// <summary>Adds them to the command, in the order of its help.</summary>
    public void AddTo(Command command)
    {
        Option[] own =
        [
            _topic, _size, _count, _duration, _warmUp, _partitions, _replicas, _config, _connections, _buffer, _svg,
        ];
        own.Concat(_settings.All).ToList().ForEach(command.Options.Add);
    }

    /// <summary>Reads them.</summary>
    public BenchRequest Read(ParseResult parse)
    {
        var (count, duration) = _amountOf(parse.GetValue(_count), parse.GetValue(_duration));
        return new BenchRequest(
            new BenchTopicRequest(
                parse.GetRequiredValue(_topic),
                parse.GetValue(_partitions) ?? 0,
                parse.GetValue(_replicas) ?? 0,
                parse.GetValue(_config) ?? []),
            parse.GetValue(_size) ?? DefaultRecordBytes,
            new BenchAmount(count ?? long.MaxValue, duration, _settings.Rate(parse)),
            parse.GetValue(_warmUp) ?? TimeSpan.Zero,
            parse.GetValue(_connections) ?? 1,
            _settings.ProducerOptions(parse, parse.GetValue(_buffer)),
            parse.GetValue(_svg));
    }
}
