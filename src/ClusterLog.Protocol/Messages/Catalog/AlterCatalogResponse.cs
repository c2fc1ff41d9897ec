using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The update is committed.</summary>
/// <remarks>
/// <code>
/// entryVersion  i64    of the entries that it put
/// </code>
/// </remarks>
internal sealed record AlterCatalogResponse(long EntryVersion)
    : IWireFields<AlterCatalogResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static AlterCatalogResponse Read(ref WireReader reader) => new(reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(EntryVersion);
    }
}
