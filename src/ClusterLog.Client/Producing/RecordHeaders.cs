using ClusterLog.Client.Messages;
using ClusterLog.Client.Records;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Text;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client.Producing;

/// <summary>Headers as the wire has them, and what a record takes at most.</summary>
internal static class RecordHeaders
{
    /// <summary>Turns a record's headers into those of the wire. A name must be there, and only once unless duplicates are allowed.</summary>
    public static WireHeader[] ToWire(IReadOnlyList<RecordHeader>? headers, bool allowDuplicates = false)
    {
        if (headers is null or { Count: 0 })
        {
            return [];
        }

        if (headers is TypeHeaders typed)
        {
            return typed.Wire;
        }

        var wire = new WireHeader[headers.Count];
        var names = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < wire.Length; i++)
        {
            var (name, value) = headers[i];
            ArgumentNullException.ThrowIfNull(name, nameof(headers));
            if (!allowDuplicates && !names.Add(name))
            {
                allowDuplicates = LetterHeaders.AreOfLetter(headers)
                    ? true
                    : throw new ArgumentException(
                        $"Duplicate header '{PrintableText.Shorten(name)}'.", nameof(headers));
            }

            wire[i] = new WireHeader(name, value);
        }

        return wire;
    }

    /// <summary>The most bytes that the record takes in a batch.</summary>
    public static long BytesMaxOf(in ProducerRecord record, ReadOnlySpan<WireHeader> headers) =>
        RecordBatchBuilder.RecordBytesMaxOf(
            record.Key.GetValueOrDefault().Span, record.Value.GetValueOrDefault().Span, headers, record.Delivery);
}
