using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Catalog entries, ordered by key.</summary>
/// <remarks>
/// <code>
/// entries  array
/// hasMore  bool
/// </code>
/// </remarks>
internal sealed record ListCatalogResponse(IReadOnlyList<CatalogEntry> Entries, bool HasMore)
    : IWireFields<ListCatalogResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static ListCatalogResponse Read(ref WireReader reader) => new(WireList.Read(ref reader, CatalogFields.ReadEntry), reader.ReadBoolean());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        CatalogFields.Write(ref writer, Entries);
        writer.Write(HasMore);
    }
}
