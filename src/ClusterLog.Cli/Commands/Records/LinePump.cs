using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// Moves records from a reader into a producer, one after the other, so that each partition keeps the order of the input.
/// A line that is too large for a record is counted and left out; any other failure ends the reading, because what
/// follows would only fail as well, or leave a gap that nobody notices.
/// </summary>
internal sealed class LinePump
{
    private readonly IRecordSink _producer;
    private readonly ProduceRequest _request;
    private readonly DeliveryTally _tally;
    private readonly TimeProvider _time;

    /// <summary>A pump into the given producer.</summary>
    public LinePump(IRecordSink producer, ProduceRequest request, DeliveryTally tally, TimeProvider time)
    {
        _producer = producer;
        _request = request;
        _tally = tally;
        _time = time;
    }

    /// <summary>Records that were handed to the producer.</summary>
    public long Records { get; private set; }

    /// <summary>Bytes of their keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>The first line, counted from 1, that was too large; 0 when none was.</summary>
    public long FirstRefusedLine { get; private set; }

    /// <summary>The bad input that stopped the reading, or null. The records before it were flushed.</summary>
    public Exception? InputError { get; private set; }

    /// <summary>
    /// Reads to the end and flushes; after a cancellation or a failure it flushes for a bounded time only.
    /// </summary>
    /// <returns>Whether the whole input was read and answered.</returns>
    public async Task<bool> RunAsync(IRecordReader reader, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _tally.FailureToken);
        try
        {
            InputError = await ReadAsync(reader, stop.Token);
            await _producer.FlushAsync(stop.Token);
            return InputError is null;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await Closing.FlushAsync(_producer, _time);
        }
        catch (ClusterLogException e)
        {
            _tally.CountRefused(e);
            await Closing.FlushAsync(_producer, _time);
        }

        return false;
    }

    private async Task<Exception?> ReadAsync(IRecordReader reader, CancellationToken cancellationToken)
    {
        try
        {
            await ProcessAsync(reader, cancellationToken);
            return null;
        }
        catch (FormatException e)
        {
            return new InvalidDataException(
                $"Line {reader.Line}: {e.Message.TrimEnd('.')}. This and later lines were not sent.", e);
        }
        catch (Exception e) when (e is InvalidDataException or LineTooLongException)
        {
            return e;
        }
    }

    private async Task ProcessAsync(IRecordReader reader, CancellationToken cancellationToken)
    {
        var pacer = _request.Rate is { } rate ? new Pacer(rate, _time) : null;
        long number = 0;
        while (await reader.FillAsync(cancellationToken))
        {
            while (reader.TryRead(out var record, out var bytes))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (pacer is not null)
                {
                    await pacer.WaitAsync(Records, cancellationToken);
                }

                _request.Complete(ref record, ++number);
                await SendAsync(record, bytes, reader.Line, cancellationToken);
            }
        }

        if (number == 0 && _request.NamesTombstone)
        {
            var tombstone = _request.Template;
            _request.Complete(ref tombstone, 1);
            await SendAsync(tombstone, 0, 1, cancellationToken);
        }
    }

    private ValueTask SendAsync(in ProducerRecord record, int bytes, long number, CancellationToken cancellationToken)
    {
        try
        {
            var pending = _producer.EnqueueAsync(record, _tally.Handler, cancellationToken);
            if (pending.IsCompletedSuccessfully)
            {
                Count(bytes);
                return pending;
            }

            return AwaitAsync(pending, bytes, number);
        }
        catch (ClusterLogException e) when (e.Code == ErrorCode.RecordTooLarge)
        {
            Refuse(e, number);
            return ValueTask.CompletedTask;
        }
    }

    private async ValueTask AwaitAsync(ValueTask pending, int bytes, long number)
    {
        try
        {
            await pending;
            Count(bytes);
        }
        catch (ClusterLogException e) when (e.Code == ErrorCode.RecordTooLarge)
        {
            Refuse(e, number);
        }
    }

    private void Count(int bytes)
    {
        Records++;
        Bytes += bytes;
    }

    private void Refuse(ClusterLogException error, long number)
    {
        FirstRefusedLine = FirstRefusedLine == 0 ? number : FirstRefusedLine;
        _tally.CountRefused(error);
    }
}
