using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;

namespace ClusterLog.Cli.Commands;

/// <summary>How records are printed.</summary>
/// <param name="Format">As lines of text, or as JSON, which has everything.</param>
/// <param name="KeySeparator">Printed after the key of a record that has one; null to leave keys out.</param>
/// <param name="ShowMetadata">Whether partition, offset and time stand before it.</param>
/// <param name="Decodes">Whether keys and values that have a schema id are decoded to JSON.</param>
internal sealed record RecordLayout(OutputFormat Format, string? KeySeparator, bool ShowMetadata, bool Decodes)
{
    /// <summary>Prints records in this layout to standard output.</summary>
    public RecordOutput Open(CommandContext context, ICluster cluster) => new(context, cluster, Decodes, NewWriter);

    private IRecordWriter NewWriter(OutputBuffer output) => Format == OutputFormat.Json
        ? new JsonRecordWriter(output)
        : new TextRecordWriter(output, KeySeparator, ShowMetadata);
}
