using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// Records on their way to standard output, in order. Those to decode wait for the next flush, which decodes them in
/// one batch. Not thread-safe.
/// </summary>
internal sealed class RecordOutput : IDisposable
{
    private const int WarningsMax = 10;

    private readonly CommandContext _context;
    private readonly OutputBuffer _buffer;
    private readonly IRecordWriter _writer;
    private readonly RecordDecoder? _decoder;
    private readonly List<ConsumedRecord> _pending = [];
    private long _pendingBytes;
    private long _failures;

    public RecordOutput(
        CommandContext context, ICluster cluster, bool decodes, Func<OutputBuffer, IRecordWriter> createWriter)
    {
        _context = context;
        _buffer = new OutputBuffer(context.Console.Output);
        _writer = createWriter(_buffer);
        _decoder = decodes ? new RecordDecoder(cluster.Schemas) : null;
    }

    /// <summary>Whether enough has gathered to be flushed.</summary>
    public bool IsFull => _buffer.IsFull
        || _pending.Count >= RecordDecoder.BatchRecordsMax
        || _pendingBytes >= RecordDecoder.BatchBytesMax;

    public bool IsEmpty => _buffer.IsEmpty && _pending.Count == 0;

    public void Write(in ConsumedRecord record)
    {
        if (_decoder is null || (_pending.Count == 0 && !RecordDecoder.HasSchemaId(record)))
        {
            _writer.Write(record);
            return;
        }

        _pending.Add(record);
        _pendingBytes += record.PayloadBytes;
    }

    /// <summary>Writes all records that have gathered. See <see cref="OutputBuffer.FlushAsync"/>.</summary>
    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        // What is ready does not wait for the broker.
        await _buffer.FlushAsync(cancellationToken);
        for (_pendingBytes = 0; _pending.Count > 0;)
        {
            foreach (var decoded in await _decoder!.TakeAsync(_pending, cancellationToken))
            {
                _writer.WriteDecoded(decoded);
                WarnOfFailure("key", decoded.Key, decoded.Record);
                WarnOfFailure("value", decoded.Value, decoded.Record);
            }

            await _buffer.FlushAsync(cancellationToken);
        }
    }

    public void Dispose() => _writer.Dispose();

    private void WarnOfFailure(string part, ConvertedPayload? result, in ConsumedRecord record)
    {
        // JSON output has the reason in the record's own line.
        if (result is null or { Error: ErrorCode.None }
            || _context.Format == OutputFormat.Json
            || ++_failures > WarningsMax)
        {
            return;
        }

        _context.Warn($"The {part} at {record.Partition}@{record.Offset} is printed as stored. {result.Message}");
        if (_failures == WarningsMax)
        {
            _context.Warn("Further decoding failures are not reported. Use --decode -o json to see each reason.");
        }
    }
}
