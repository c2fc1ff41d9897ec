using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Features.Validation;

/// <summary>The schema validation of one batch, which can stop before any record and continue there.</summary>
internal sealed class BatchCheck
{
    /// <summary>The most entries of <see cref="Violations"/>. Later ones are found when the rest is resent.</summary>
    public const int ViolationsMax = 256;

    /// <summary>Decompressing more occupies a pool thread for milliseconds.</summary>
    private const int LongDecompressionBytes = 1 << 20;

    private readonly ClientServices _services;
    private readonly PartitionInfo _partition;
    private readonly ReadOnlyMemory<byte> _batch;
    private readonly RecordBatchHeader _header;
    private readonly bool _trustsCopies;
    private (FieldCheck? Key, FieldCheck? Value) _fields;
    private BatchValidation? _damage;
    private bool _isMetadataCurrent;
    private int _next;

    /// <param name="batch">Its header and checksum have been validated.</param>
    /// <param name="trustsCopies">Whether redriven copies are exempt.</param>
    public BatchCheck(ClientServices services, PartitionInfo partition, ReadOnlyMemory<byte> batch, bool trustsCopies)
    {
        (_services, _partition, _batch, _trustsCopies) = (services, partition, batch, trustsCopies);
        _ = RecordBatchHeader.TryRead(batch.Span, out _header);
        _fields = FieldCheck.For(services, partition);
    }

    public List<SchemaViolation> Violations { get; } = [];

    /// <summary>Whether to find all violations. To save memory, they then share the first one's reason.</summary>
    public bool FindsAll { get; init; }

    public bool IsDone { get; private set; }

    /// <summary>Whether the next record may fail only because this broker lacks a recent registration.</summary>
    public bool NeedsCurrentMetadata { get; private set; }

    public bool MayBeSlow => NeedsParsedSchemas || _header.PlainBytes > LongDecompressionBytes;

    /// <summary>Why the batch must not be stored, by the records checked so far; null if it may be.</summary>
    public BatchValidation? Refusal => _damage ?? (Violations is [var first, ..]
        ? new BatchValidation(
            ErrorCode.SchemaViolation,
            $"{_partition}: record {first.First} of {_header.RecordCount} was refused. {first.Reason}")
        : null);

    private bool NeedsParsedSchemas =>
        _fields.Key?.NeedsParsedSchema == true || _fields.Value?.NeedsParsedSchema == true;

    /// <summary>Checks records while that is cheap and they are valid. True if all have passed.</summary>
    public bool TryPassAtOnce()
    {
        if (!_header.IsCompressed && !NeedsParsedSchemas)
        {
            Run(slice: null);
        }

        return IsDone && _damage is null;
    }

    /// <summary>Checks records until the time is used up or it <see cref="NeedsCurrentMetadata"/>.</summary>
    public void Continue(TimeSpan slice) => Run(slice);

    /// <summary>Call it after a metadata barrier that began after the batch arrived.</summary>
    public void UseCurrentMetadata() =>
        (_fields, _isMetadataCurrent, NeedsCurrentMetadata) = (FieldCheck.For(_services, _partition), true, false);

    // Each run decompresses again, so that a batch that waits for its turn holds no more than its own bytes.
    private void Run(TimeSpan? slice)
    {
        using var memory = new RecordMemory();
        if (RecordBatchReader.TryOpenValidated(_batch, memory, out var reader) is { IsValid: false } damaged)
        {
            End(damaged.Message);
            return;
        }

        var index = 0;
        while (index < _next && reader.TryRead(out _))
        {
            index++;
        }

        var startedAt = _services.Time.GetTimestamp();
        while ((FindsAll || Violations.Count < ViolationsMax) && reader.TryRead(out var record))
        {
            if ((_fields.Key?.Check(record) ?? _fields.Value?.Check(record)) is { } problem && !IsExempt(record))
            {
                NeedsCurrentMetadata = problem.MayBeOutdated && !_isMetadataCurrent;
                if (NeedsCurrentMetadata || slice is null)
                {
                    return;
                }

                Add(FindsAll && Violations is [var first, ..] ? first.Reason : problem.Reason);
            }

            _next++;
            if (slice is { } time && _next < _header.RecordCount && _services.Time.GetElapsedTime(startedAt) >= time)
            {
                return;
            }
        }

        End(reader.Error);
    }

    /// <summary>Whether it is a dead letter that returns unchanged to its topic.</summary>
    private bool IsExempt(in BatchRecord record) =>
        _trustsCopies && RedriveMessageId.IsOfUnchanged(record.Delivery.MessageId);

    private void Add(string reason)
    {
        if (Violations is [.., var last] && last.First + last.Count == _next && last.Reason == reason)
        {
            Violations[^1] = last with { Count = last.Count + 1 };
        }
        else
        {
            Violations.Add(new(_next, Count: 1, reason));
        }
    }

    private void End(string? damage) =>
        (IsDone, _damage) = (true, damage is null ? null : new(ErrorCode.InvalidBatch, $"{_partition}: {damage}"));
}
