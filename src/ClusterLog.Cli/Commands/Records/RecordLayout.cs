using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;

namespace ClusterLog.Cli.Commands;

/// <summary>How records are printed.</summary>
/// <param name="Format">As lines of text, or as JSON, which has everything.</param>
/// <param name="KeySeparator">Printed after the key of a record that has one; null to leave keys out.</param>
/// <param name="ShowMetadata">Whether partition, offset and time stand before it.</param>
internal sealed record RecordLayout(OutputFormat Format, string? KeySeparator, bool ShowMetadata)
{
    /// <summary>Writes records so into the buffer.</summary>
    public IRecordWriter NewWriter(OutputBuffer output) => Format == OutputFormat.Json
        ? new JsonRecordWriter(output)
        : new TextRecordWriter(output, KeySeparator, ShowMetadata);
}
