using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Client.Administration;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// Encodes the records of another reader. A batch is whatever input has arrived, so typed lines are sent at once. The
/// records before a bad line are returned before its error. It completes the records itself, because message ids
/// derive from their JSON.
/// </summary>
internal sealed class EncodingReader(IRecordReader source, ProduceRequest request, RecordEncoder encoder)
    : IRecordReader
{
    private readonly List<ProducerRecord> _records = [];
    private readonly List<long> _lines = [];
    private readonly List<(string? Key, string? Value)> _messages = [];
    private (long Line, FormatException Error)? _failure;
    private int _next;
    private long _number;

    /// <inheritdoc/>
    public long Line { get; private set; }

    /// <inheritdoc/>
    public bool TryRead(out ProducerRecord record, out int bytes)
    {
        if (_next < _records.Count)
        {
            (record, Line) = (_records[_next], _lines[_next++]);
            bytes = (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);
            return true;
        }

        if (_failure is { } failure)
        {
            Line = failure.Line;
            throw failure.Error;
        }

        (record, bytes) = (default, 0);
        return false;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> FillAsync(CancellationToken cancellationToken)
    {
        _records.Clear();
        _lines.Clear();
        _messages.Clear();
        _next = 0;
        try
        {
            if (!await ReadBatchAsync(cancellationToken))
            {
                return false;
            }
        }
        catch (FormatException error)
        {
            _failure = (source.Line, error);
        }

        if (await encoder.EncodeAsync(_records, _messages, cancellationToken) is var (index, reason))
        {
            _failure = (_lines[index], new FormatException(reason));
            _records.RemoveRange(index, _records.Count - index);
        }

        return true;
    }

    private async Task<bool> ReadBatchAsync(CancellationToken cancellationToken)
    {
        if (!await source.FillAsync(cancellationToken))
        {
            if (_number == 0 && request.NamesTombstone)
            {
                Add(request.Template, line: 1);
            }

            return _records.Count > 0;
        }

        // JSON Lines files often have blank lines.
        var skipsBlanks = request is { ValueSchema: not null, Keys: null, EmptyIsTombstone: false };
        while (source.TryRead(out var record, out _))
        {
            if (!skipsBlanks || record.Value is not { } value || !value.Span.Trim(" \t\r"u8).IsEmpty)
            {
                Add(record, source.Line);
            }
        }

        return true;
    }

    private void Add(ProducerRecord record, long line)
    {
        request.Complete(ref record, ++_number);
        _records.Add(record);
        _lines.Add(line);
        _messages.Add(source.Messages);
    }
}
