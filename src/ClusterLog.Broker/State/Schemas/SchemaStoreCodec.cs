using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>
/// The store in a metadata snapshot: <c>[archive, [[changeId, [version ...]] ...]]</c>. Equal stores have equal bytes.
/// </summary>
internal static class SchemaStoreCodec
{
    private const int FieldCount = 2;

    // Deleting a topic causes a checkpoint, and building the archive would take most of its time.
    private static readonly ConditionalWeakTable<SchemaStore, SchemaArchive> Archives = [];

    public static SchemaArchive ToArchive(SchemaStore store) => Archives.GetValue(store, BuildArchive);

    private static SchemaArchive BuildArchive(SchemaStore store)
    {
        // A schema is deeper than all that it references.
        var schemas = store.ById.Values.OrderBy(static one => ((long)one.Depth << 32) + one.Id).ToList();
        var versions =
            from schema in schemas
            from version in store.VersionsOf(schema.Id)
            select new ArchivedVersion(version.Subject, version.Number, schema.Id, version.IsDeleted);
        var settings = store.Subjects.Values.Select(static subject => subject.Settings).Prepend(store.Global);
        return new(
            store.NextId,
            store.ForgottenUpTo,
            schemas.ConvertAll(static schema => schema.Packed),
            [.. versions],
            [.. settings.Where(static one => !one.IsEmpty)],
            [.. store.Retired]);
    }

    public static void Write(ref WireWriter writer, SchemaStore store)
    {
        writer.WriteArrayHeader(FieldCount);
        SchemaArchive.Write(ref writer, ToArchive(store));
        WireList.Write(ref writer, store.RecentChanges, WriteChange);
    }

    public static SchemaStore Read(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, FieldCount);
        var archive = SchemaArchive.Read(ref reader);
        var changes = WireList.Read(ref reader, ReadChange);
        WireArray.SkipFields(ref reader, extra);
        if (reader.Ok && RestoreRules.Merge(SchemaStore.Empty, archive).Store is { } store
            && store.Subjects.Values.Sum(static subject => subject.Versions.Count) == archive.Versions.Count)
        {
            return store with { RecentChanges = [.. changes] };
        }

        reader.Fail("a schema and its references for each version", "a version without them");
        return SchemaStore.Empty;
    }

    private static void WriteChange(ref WireWriter writer, (long Id, ImmutableArray<int> Versions) change)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(change.Id);
        WireList.Write(ref writer, change.Versions, static (ref WireWriter list, int number) => list.Write(number));
    }

    private static (long Id, ImmutableArray<int> Versions) ReadChange(ref WireReader reader) => WireArray.Read(
        ref reader,
        FieldCount,
        static (ref WireReader fields) =>
            (fields.ReadInt64(), WireList.ReadImmutable(ref fields, static (ref WireReader list) => list.ReadInt32())));
}
