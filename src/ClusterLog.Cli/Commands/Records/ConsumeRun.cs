using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>One run of `consume`: records in, lines out.</summary>
internal sealed class ConsumeRun
{
    private static readonly TimeSpan LastFlushMax = TimeSpan.FromSeconds(2);

    private readonly CommandContext _context;
    private readonly ConsumeOptions _options;
    private readonly RecordLayout _layout;
    private readonly long _recordsMax;

    /// <summary>A run that has not begun.</summary>
    public ConsumeRun(CommandContext context, ConsumeOptions options, RecordLayout layout, long recordsMax)
    {
        _context = context;
        _options = options with { OnReset = Warn };
        _recordsMax = recordsMax;
        _layout = layout;
    }

    /// <summary>How many records before its end each partition starts, or null.</summary>
    public int? Last { get; init; }

    /// <summary>The start position if it is an offset, or null.</summary>
    public long? StartOffset { get; init; }

    /// <summary>Selects the records to print; null for all.</summary>
    public RecordPredicate? Where { get; init; }

    /// <summary>The type name that a printed record must have; null for any.</summary>
    public string? Type { get; init; }

    /// <summary>Prints until the end that was asked for, or until the token fires.</summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var cluster = _context.Connect();
        using var output = _layout.Open(_context, cluster);
        try
        {
            await ProcessAsync(cluster, output, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await FlushForAMomentAsync(output);
            return _options.UntilEnd ? ExitCode.Interrupted : ExitCode.Success;
        }
        catch (ClusterLogException)
        {
            // What came before the failure is as good as ever.
            await FlushForAMomentAsync(output);
            throw;
        }
        finally
        {
            await Closing.DisposeAsync(cluster, _context.Time);
        }

        return ExitCode.Success;
    }

    private void Warn(OffsetReset reset) => _context.Console.Error.WriteLine(OffsetResetText.Warning(reset));

    private async Task ProcessAsync(ICluster cluster, RecordOutput output, CancellationToken cancellationToken)
    {
        await CheckStartAsync(cluster, cancellationToken);

        // Before the read, which does not get the records of a transaction that ends meanwhile.
        var held = _options.UntilEnd
            ? await cluster.FindHeldOffsetsAsync(_options.Topic, _options.Partitions, cancellationToken)
            : [];
        var tail = Last is { } last ? await TopicTail.FindAsync(cluster, _options, last, cancellationToken) : null;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var source = Read(cluster, tail, ending.Token);
        if (Where is not null)
        {
            var decoder = new RecordDecoder(cluster.Schemas);
            var decoded = decoder.ReadAsync(token => Read(cluster, tail, token), ending.Token);
            source = WhereOption.SearchAsync(_context, decoded, Where, ending.Token);
        }

        await using var records = source.GetAsyncEnumerator(ending.Token);
        var count = 0L;
        while (count < _recordsMax && await MoveNextAsync(records, output, ending))
        {
            count++;
            output.Write(records.Current);
            if (output.IsFull)
            {
                await output.FlushAsync(ending.Token);
            }
        }

        await output.FlushAsync(cancellationToken);
        if (count < _recordsMax)
        {
            _context.WarnHeld(held);
        }
    }

    private IAsyncEnumerable<ConsumedRecord> Read(ICluster cluster, TopicTail? tail, CancellationToken token)
    {
        var source = cluster.ConsumeAsync(_options with { FromOffsets = tail?.Starts }, token);
        if (Type is not null)
        {
            source = source.Where(record => TypeHeader.Read(record.Headers) == Type);
        }

        if (tail is null || !_options.UntilEnd)
        {
            return source;
        }

        // Records that arrived during the search would exceed the count.
        return source.Where(record => record.Offset.Value < tail.Ends.GetValueOrDefault(record.Partition.Partition));
    }

    private async Task CheckStartAsync(ICluster cluster, CancellationToken cancellationToken)
    {
        try
        {
            await StartOffsetCheck.RequireAsync(cluster, _options.Topic, _options.Partitions, StartOffset, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.OffsetOutOfRange && _options.WhenOutOfRange != OffsetResetPolicy.Fail)
        {
            _context.Warn(error.Message);
        }
    }

    /// <summary>
    /// The next record. When it is not there yet, what has gathered is written first: somebody may be waiting for it.
    /// </summary>
    private static async ValueTask<bool> MoveNextAsync(
        IAsyncEnumerator<ConsumedRecord> records, RecordOutput output, CancellationTokenSource ending)
    {
        var next = records.MoveNextAsync();
        if (next.IsCompleted || output.IsEmpty)
        {
            return await next;
        }

        var pending = next.AsTask();
        try
        {
            await output.FlushAsync(ending.Token);
        }
        catch
        {
            // An enumerator must not be disposed of while it is moving: stop it, wait for it, then let the failure out.
            await ending.CancelAsync();
            await ((Task)pending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        return await pending;
    }

    private async Task FlushForAMomentAsync(RecordOutput output)
    {
        using var timeout = new CancellationTokenSource(LastFlushMax, _context.Time);
        try
        {
            await output.FlushAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            // The reader of the pipe does not read, and the user wants to leave.
        }
    }
}
