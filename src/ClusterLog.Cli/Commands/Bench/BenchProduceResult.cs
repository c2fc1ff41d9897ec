using System.Text;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>The figures of `bench produce`; only acknowledged records count for throughput.</summary>
internal sealed class BenchProduceResult
{
    private readonly BenchRequest _request;
    private readonly BenchProducers _producers;
    private readonly BenchSetup _setup;
    private readonly MeasuredSpan _span;
    private readonly BatchCount _sent;
    private readonly Throughput _throughput;

    /// <summary>Reads the counters.</summary>
    public BenchProduceResult(
        BenchRequest request,
        BenchProducers producers,
        BenchSetup setup,
        MeasuredSpan span,
        DeliveryTally tally,
        BatchCount sent)
    {
        (_request, _producers, _setup, _span, _sent, Tally) = (request, producers, setup, span, sent, tally);
        _throughput = new Throughput(tally.Acknowledged, tally.Acknowledged * request.RecordBytes, span.Elapsed);
    }

    /// <summary>What became of the records.</summary>
    public DeliveryTally Tally { get; }

    private string Compression => _request.Options.Compression.ToString().ToLowerInvariant();

    private string What => $"{HumanFormat.Count(_throughput.Records, "record")} of {HumanFormat.Bytes(_request.RecordBytes)} to "
        + $"{_request.Topic.Name} ({HumanFormat.Count(_producers.Topic.Partitions.Count, "partition")}, "
        + $"{HumanFormat.Count(_producers.Topic.ReplicaCount, "replica")}, "
        + $"acks {_request.Options.Acks.ToString().ToLowerInvariant()}"
        + (_request.Options.Compression == CompressionType.None ? string.Empty : $", {Compression}")
        + $", {HumanFormat.Count(_request.Connections, "producer")})";

    /// <summary>For programs.</summary>
    public BenchProduceJson ToJson() => new(
        _request.Topic.Name,
        _producers.IsTopicCreated,
        _producers.Topic.Partitions.Count,
        _producers.Topic.ReplicaCount,
        _request.Options.Acks.ToString().ToLowerInvariant(),
        _setup.Durability,
        Compression,
        _request.RecordBytes,
        _request.Connections,
        _request.Amount.Rate,
        _request.Options.Linger.TotalMilliseconds,
        _request.Options.BatchBytesMax,
        _throughput.Records,
        _throughput.Bytes,
        Tally.Failed,
        _throughput.SecondsRounded,
        _throughput.RecordsPerSecondRounded,
        _throughput.MegabytesPerSecondRounded,
        _sent.Retries,
        _sent.Batches,
        Math.Round(_sent.AverageBytes, 1),
        LatencyJson.From(Tally.Latencies),
        PercentileJson.From(Tally.Latencies),
        RateJson.From(_span),
        _setup.ToJson(_span.ClientCores));

    /// <summary>For people.</summary>
    public string ToText(Palette palette)
    {
        var text = new StringBuilder().Append("Produced ").Append(What).Append("\n\n");
        BenchText.AppendThroughput(text, palette, _throughput);
        BenchText.AppendLatencies(text, "latency", Tally.Latencies);
        text.Append("  batches     ").Append(HumanFormat.Count(_sent.Batches)).Append(", ")
            .Append(HumanFormat.Bytes(_sent.AverageBytes)).Append(" on average, ")
            .Append(HumanFormat.Count(_sent.Retries)).Append(" retried\n");
        text.Append("  acks        ").Append(_setup.Acknowledged(_request.Options.Acks)).Append('\n');
        _setup.AppendTo(text, _span.ClientCores);
        return text.ToString();
    }

    /// <summary>For --svg.</summary>
    public Task WriteChartsAsync() => BenchCharts.WriteAsync(
        _request.Svg,
        What,
        [
            $"acknowledged {_setup.Acknowledged(_request.Options.Acks)}; batches of {HumanFormat.Bytes(_sent.AverageBytes)}",
            .. _setup.Notes(_span.ClientCores),
        ],
        _span,
        ("acknowledgement", Tally.Latencies));
}
