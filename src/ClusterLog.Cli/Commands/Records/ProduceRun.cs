using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>One run of `produce`, from the opened input to the summary.</summary>
internal sealed class ProduceRun
{
    private const int BarColumns = 24;

    private readonly CommandContext _context;
    private readonly ProduceRequest _request;
    private readonly string? _path;

    /// <summary>A run that has not begun.</summary>
    public ProduceRun(CommandContext context, ProduceRequest request, string? path)
    {
        _context = context;
        _request = request;
        _path = path;
    }

    /// <summary>
    /// Sends the whole input. The token ends the reading; what was read is still flushed, for a bounded time.
    /// </summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        using var input = InputFile.Open(_path, _context.Console);
        var cluster = _context.Connect();
        try
        {
            var partitionCount = await CheckTopicAsync(cluster, cancellationToken);
            var summary = await ProduceAsync(cluster, input, partitionCount, cancellationToken);
            await ReportAsync(summary);
            return summary.InputError is { } error ? throw error : summary.ExitCode;
        }
        finally
        {
            await Closing.DisposeAsync(cluster, _context.Time);
        }
    }

    /// <summary>
    /// Says what is wrong with the topic before anything was read, rather than once for every record.
    /// </summary>
    /// <returns>The number of partitions.</returns>
    private async Task<int> CheckTopicAsync(ICluster cluster, CancellationToken cancellationToken)
    {
        var topic = await cluster.DescribeTopicAsync(_request.Topic, cancellationToken);
        if (TopicText.MirrorLinkOf(topic) is { } link)
        {
            throw new ClusterLogException(
                ErrorCode.ReadOnlyMirror,
                $"Topic '{topic.Name}' is a read-only mirror of link '{link}'. Write to its source, "
                + $"or run `clusterlog link promote {link}`.");
        }

        if (TopicText.DemotionOf(topic) is { } reason)
        {
            throw new ClusterLogException(
                ErrorCode.ReadOnlyMirror, $"Topic '{topic.Name}' is read-only, because it was demoted: {reason}");
        }

        if (_request.Template.Partition is { } partition && partition >= topic.Partitions.Count)
        {
            throw new ClusterLogException(
                ErrorCode.UnknownPartition,
                PartitionText.NotFound(topic.Name, partition, topic.Partitions.Count));
        }

        return topic.Partitions.Count;
    }

    private async Task<ProduceSummary> ProduceAsync(
        ICluster cluster, InputFile input, int partitionCount, CancellationToken cancellationToken)
    {
        await using var tally = new DeliveryTally();
        var encoder = await OpenEncoderAsync(cluster, cancellationToken);
        var (lines, reader) = await OpenReaderAsync(input, partitionCount, cancellationToken);
        reader = encoder is null ? reader : new EncodingReader(reader, _request, encoder);
        var producer = cluster.CreateProducer(_request.Options);
        var pump = new LinePump(
            producer, encoder is null ? _request : _request with { Ids = null }, tally, _context.Time);
        var started = _context.Time.GetTimestamp();
        TimeSpan elapsed;
        var isComplete = false;
        try
        {
            await using (new ProgressLine(
                _context.Console,
                _context.Time,
                () => Progress(lines, input, tally, _context.Time.GetElapsedTime(started))))
            {
                isComplete = await pump.RunAsync(reader, cancellationToken);
            }

            elapsed = _context.Time.GetElapsedTime(started);
        }
        finally
        {
            await Closing.DisposeAsync(producer, _context.Time);
        }

        if (_request.Ids is { IsPositional: true } && tally.Duplicates > 0 && tally.Duplicates < tally.Acknowledged)
        {
            _context.Warn(
                $"Dropped {HumanFormat.Count(tally.Duplicates, "record")} as already sent, judging by position. If lines were inserted "
                + "or changed since then, they were not stored. For files that change, use --message-id-from.");
        }

        return new ProduceSummary(
            _request,
            pump.Records,
            pump.Bytes,
            elapsed,
            tally,
            producer.GetStatistics(),
            !isComplete && cancellationToken.IsCancellationRequested)
        {
            FirstRefusedLine = pump.FirstRefusedLine,
            InputError = pump.InputError,
        };
    }

    private async Task<RecordEncoder?> OpenEncoderAsync(ICluster cluster, CancellationToken cancellationToken) =>
        _request.Encodes
            ? await RecordEncoder.OpenAsync(
                cluster.Schemas, _request.KeySchema, _request.ValueSchema, cancellationToken)
            : null;

    /// <summary>Opens the input in the requested format.</summary>
    public async Task<(LineReader Lines, IRecordReader Records)> OpenReaderAsync(InputFile input, int partitionCount, CancellationToken cancellationToken)
    {
        var lines = new LineReader(await OpenAsync(input, cancellationToken)) { SplitsAtReturn = _request.Format == InputFormat.Text };
        IRecordReader reader = _request.Format == InputFormat.Json
            ? new JsonRecordReader(new JsonObjectReader(lines), _request.Template, partitionCount, _request.KeepPartitions)
            {
                EncodesKeys = _request.KeySchema is not null,
                EncodesValues = _request.ValueSchema is not null,
            }
            : new LineRecordReader(lines, _request.Format, _request.Template, _request.Keys, _context.Warn);
        return (lines, reader);
    }

    private async Task<Stream> OpenAsync(InputFile input, CancellationToken cancellationToken)
    {
        var isTyped = _path is null && _context.Console.IsInputTerminal;
        if (isTyped && _request.NamesTombstone)
        {
            return Stream.Null;
        }

        if (isTyped && _context.Console.IsErrorTerminal)
        {
            await _context.Console.Error.WriteLineAsync("Type one record per line. Press Ctrl-D to finish.");
        }

        try
        {
            return _request.Format == InputFormat.Raw
                ? input.Stream
                : await InputEncoding.ToUtf8Async(input.Stream, isText: _request.Format != InputFormat.Lines, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The pump sees the same cancellation, and the summary reports it.
            return Stream.Null;
        }
    }

    private async Task ReportAsync(ProduceSummary summary)
    {
        // The summary is owed also after Ctrl-C, when the command's own token is cancelled already.
        var text = _context.Format == OutputFormat.Json
            ? CliJson.Write(summary.ToJson())
            : summary.ToText(_context.Console.Palette);
        await _context.Console.WriteAsync(text, CancellationToken.None);
        if (summary.Problem is { } problem)
        {
            await _context.Console.Error.WriteLineAsync(ErrorText.Line(problem, _context.Console.ErrorPalette));
        }
    }

    private static string Progress(LineReader lines, InputFile input, DeliveryTally tally, TimeSpan elapsed)
    {
        var speed = new Throughput(tally.Acknowledged, lines.BytesRead, elapsed);
        var text = $"{HumanFormat.Count(tally.Acknowledged)} acknowledged  {HumanFormat.Bytes(lines.BytesRead)} read  "
            + $"{HumanFormat.Count((long)speed.RecordsPerSecond)} records/s";
        return input.Length is > 0 and var length
            ? $"{ProgressBar.Draw((double)lines.BytesRead / length, BarColumns)} "
                + $"{100.0 * lines.BytesRead / length:0} %  {text}"
            : text;
    }
}
