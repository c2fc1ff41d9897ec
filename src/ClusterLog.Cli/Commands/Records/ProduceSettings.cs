using System.CommandLine;
using System.Globalization;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>The options that say how a producer works; `produce` and `bench produce` share them.</summary>
internal sealed class ProduceSettings
{
    private const int LingerMillisecondsMax = 60_000;
    private const int BatchBytesMin = 1024;
    private const int BatchBytesMax = 8 * 1024 * 1024;

    private readonly Option<Acks> _acks = Options.Acks();
    private readonly Option<double?> _rate;
    private readonly Option<TimeSpan?> _linger;
    private readonly double? _defaultRate;
    private readonly TimeSpan _defaultLinger;

    private readonly Option<int?> _batchBytes = Options.Size(
        "--batch-bytes", "Maximum batch size. Default: 256KiB", BatchBytesMin, BatchBytesMax);

    private readonly Option<CompressionType> _compression = Options.Choice(
        "--compression", "Batch compression", CompressionType.None);

    private readonly Option<TimeSpan?> _deliveryTimeout = Options.Duration(
        "--delivery-timeout", "How long a record is retried before it counts as failed. Default: 2m");

    /// <summary>The options, with what they are when left out.</summary>
    public ProduceSettings(double? rate = null, TimeSpan? linger = null)
    {
        _defaultRate = rate;
        _defaultLinger = linger ?? new ProducerOptions().Linger;
        _rate = Options.Rate(
            $"Maximum records per second. Default: {rate?.ToString(CultureInfo.InvariantCulture) ?? "unlimited"}");
        _linger = Options.Milliseconds(
            "--linger",
            $"How long a batch waits for more records. Default: {_defaultLinger.TotalMilliseconds}ms",
            LingerMillisecondsMax);
    }

    /// <summary>The options, in the order of the help.</summary>
    public IReadOnlyList<Option> All => [_acks, _rate, _linger, _batchBytes, _compression, _deliveryTimeout];

    /// <summary>Records a second, or no bound.</summary>
    public double? Rate(ParseResult parse) => parse.GetValue(_rate) ?? _defaultRate;

    /// <summary>The producer's options for an input format.</summary>
    public ProducerOptions ProducerOptions(ParseResult parse, InputFormat format)
    {
        var options = ProducerOptions(parse);
        if (format == InputFormat.Json)
        {
            // Whatever a broker stored has to be copied. The client overestimates sizes and does not know the broker's limit.
            options.RecordBytesMax = ProtocolLimits.LargeRecordBytesMax;
            options.AllowDuplicateHeaders = true;
        }

        return options;
    }

    /// <summary>The producer's options.</summary>
    public ProducerOptions ProducerOptions(ParseResult parse, long? bufferBytes = null)
    {
        var defaults = new ProducerOptions();
        var batchBytes = parse.GetValue(_batchBytes) ?? defaults.BatchBytesMax;
        var bufferBytesMin = Math.Max(batchBytes, defaults.RecordBytesMax);
        return new ProducerOptions
        {
            Acks = parse.GetValue(_acks),
            Linger = parse.GetValue(_linger) ?? _defaultLinger,
            BatchBytesMax = batchBytes,
            Compression = parse.GetValue(_compression),
            BufferBytesMax = Math.Max(bufferBytes ?? defaults.BufferBytesMax, bufferBytesMin),
            DeliveryTimeout = parse.GetValue(_deliveryTimeout) ?? defaults.DeliveryTimeout,
            Name = "clusterlog-cli",
        };
    }
}
