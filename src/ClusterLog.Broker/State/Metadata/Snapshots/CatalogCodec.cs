using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The catalog in a metadata snapshot: <c>[[entry ...], [changeId ...], [version ...]]</c>.</summary>
internal static class CatalogCodec
{
    private const int StateFieldCount = 3;

    public static bool HasState(MetadataSnapshot snapshot) => !snapshot.Catalog.Entries.IsEmpty || !snapshot.CatalogUpdates.IsEmpty;

    public static void WriteState(ref WireWriter writer, MetadataSnapshot snapshot)
    {
        writer.WriteArrayHeader(StateFieldCount);
        WireList.Write(ref writer, snapshot.Catalog.Entries, CatalogEntry.Write);
        WireList.WriteLongs(ref writer, [.. snapshot.CatalogUpdates.Select(static update => update.Id)]);
        WireList.WriteLongs(ref writer, [.. snapshot.CatalogUpdates.Select(static update => update.Version)]);
    }

    public static MetadataSnapshot ReadState(ref WireReader reader, MetadataSnapshot snapshot)
    {
        var extra = WireArray.ReadHeader(ref reader, StateFieldCount);
        var catalog = WireList.Read(ref reader, CatalogEntry.Read)
            .Aggregate(CatalogSnapshot.Empty, static (all, entry) => all.With(entry));
        var updates = WireList.ReadLongs(ref reader).Zip(WireList.ReadLongs(ref reader));
        WireArray.SkipFields(ref reader, extra);
        return snapshot with { Catalog = catalog, CatalogUpdates = [.. updates] };
    }
}
