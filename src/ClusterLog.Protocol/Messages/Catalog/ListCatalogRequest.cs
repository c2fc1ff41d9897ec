using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists one page of the catalog entries that the caller may describe.</summary>
/// <remarks>
/// <code>
/// kind   str    empty for all kinds
/// after  array  the last key of the previous page, or an empty one
/// </code>
/// </remarks>
internal sealed record ListCatalogRequest(string Kind, CatalogKey After)
    : IRequest<ListCatalogRequest, ListCatalogResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ListCatalog;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static ListCatalogRequest Read(ref WireReader reader) => new(reader.ReadString(), CatalogFields.ReadKey(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Kind);
        CatalogFields.Write(ref writer, After);
    }
}
