using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Features.Validation;

/// <summary>Rebuilds a batch without its invalid records, for a producer that gets no reply to act on.</summary>
internal static class ValidRecords
{
    /// <summary>Returns a native batch without a producer id, or empty memory if no record is valid.</summary>
    /// <param name="violations">All invalid records, in order.</param>
    public static Memory<byte> Copy(
        ReadOnlyMemory<byte> batch, IReadOnlyList<SchemaViolation> violations, PayloadMemory payloads)
    {
        using var memory = new RecordMemory();
        using var builder = new RecordBatchBuilder();
        var isOpen = RecordBatchReader.TryOpenValidated(batch, memory, out var reader).IsValid;
        for (var (index, next) = (0, 0); isOpen && reader.TryRead(out var record); index++)
        {
            if (next == violations.Count || index < violations[next].First)
            {
                builder.Append(record.Timestamp, record.Key, record.Value, record.Headers, record.Delivery);
            }
            else if (index + 1 == violations[next].First + violations[next].Count)
            {
                next++;
            }
        }

        if (builder.Count == 0)
        {
            return default;
        }

        builder.Compress(reader.Header.Attributes.Compression);
        var built = builder.Build();
        var copy = payloads.Rent(built.Length);
        built.CopyTo(copy);
        return copy;
    }
}
