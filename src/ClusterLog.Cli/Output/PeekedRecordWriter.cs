using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Output;

/// <summary>A peeked record as a line: partition, offset, deliveries, failures, time and value.</summary>
/// <remarks>The records must be written in the order of the list.</remarks>
internal sealed class PeekedRecordWriter(OutputBuffer output, IReadOnlyList<PeekedRecord> peeked, NameTranslator names)
    : IRecordWriter
{
    private int _next;

    /// <inheritdoc/>
    public void Write(in ConsumedRecord record)
    {
        var state = peeked[_next++];
        var at = state.At?.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture) ?? "-";
        var position = $"{names.Show(record.Partition.ToString())}\t{record.Offset}";
        output.Write(Encoding.UTF8.GetBytes($"{position}\t{state.Deliveries}\t{state.Failures}\t{at}\t"));
        if (record.Value is { } value)
        {
            output.Write(value.Span);
        }

        output.Write((byte)'\n');
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }
}
