using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Output;

/// <summary>A record of a subscription as a line: where it stands (<c>orders/0</c>, and its offset), deliveries, failures, its time, and its value.</summary>
internal static class PeekedRecordText
{
    /// <summary>Writes the line.</summary>
    public static void Write(OutputBuffer output, in PeekedRecord record, NameTranslator names)
    {
        var at = record.At?.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture) ?? "-";
        var position = $"{names.Show(record.Record.Partition.ToString())}\t{record.Record.Offset}";
        output.Write(Encoding.UTF8.GetBytes($"{position}\t{record.Deliveries}\t{record.Failures}\t{at}\t"));
        if (record.Record.Value is { } value)
        {
            output.Write(value.Span);
        }

        output.Write((byte)'\n');
    }
}
