using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Updates the catalog atomically.</summary>
/// <remarks>
/// <code>
/// changeId   i64    random and not 0; a retry repeats it
/// changes    array  see <see cref="CatalogFields"/>
/// timeoutMs  int    how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record AlterCatalogRequest(long ChangeId, IReadOnlyList<CatalogChange> Changes, int TimeoutMs)
    : IRequest<AlterCatalogRequest, AlterCatalogResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AlterCatalog;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static AlterCatalogRequest Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        WireList.Read(ref reader, CatalogFields.ReadChange),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(ChangeId);
        CatalogFields.Write(ref writer, Changes);
        writer.Write(TimeoutMs);
    }
}
