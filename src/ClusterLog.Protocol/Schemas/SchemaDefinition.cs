using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>A schema's content. Definitions that differ only in whitespace share an id.</summary>
/// <param name="Format">The language of the text.</param>
/// <param name="Text">Up to 2 MiB of UTF-8.</param>
[WireRecord]
public sealed partial record SchemaDefinition(
    SchemaFormat Format, [WireCodec(typeof(WireText), WireName = "bin")] string Text)
{
    /// <summary>The schemas that the text uses directly.</summary>
    [WireField]
    public IReadOnlyList<SchemaReference> References { get; init; } = [];

    /// <summary>
    /// A JSON object of up to 64 KiB, or empty for none. The registry sorts its keys, and drops members that are null
    /// or empty collections. A registration without any takes that of the subject's latest version;
    /// <c>{}</c> drops it.
    /// </summary>
    [WireField]
    [WireCodec(typeof(WireText), WireName = "bin")]
    public string Metadata { get; init; } = string.Empty;
}
