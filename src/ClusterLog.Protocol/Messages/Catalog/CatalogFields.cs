using System.Buffers;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Catalog values on the wire, in metadata commands and in snapshots.
/// <code>
/// key     [kind, resourceType, resource, name]
/// entry   [key, value, ownerTopic, ownerSubscription, version, writer, writerHost, checkedTargets unless 0]
/// change  [action, entry, expectedVersion]
/// </code>
/// </summary>
internal static class CatalogFields
{
    private const int KeyFieldCount = 4;
    private const int EntryFieldCount = 7;
    private const int ChangeFieldCount = 3;

    public static void Write(ref WireWriter writer, CatalogKey key)
    {
        writer.WriteArrayHeader(KeyFieldCount);
        writer.Write(key.Kind);
        writer.Write((byte)key.Type);
        writer.Write(key.Resource);
        writer.Write(key.Name);
    }

    public static void Write(ref WireWriter writer, CatalogEntry entry)
    {
        writer.WriteArrayHeader(entry.CheckedTargets == 0 ? EntryFieldCount : EntryFieldCount + 1);
        Write(ref writer, entry.Key);
        writer.WriteBinary(entry.Value.Span);
        writer.Write(entry.OwnerTopic);
        writer.Write(entry.OwnerSubscription);
        writer.Write(entry.Version);
        writer.Write(entry.Writer);
        writer.Write(entry.WriterHost);
        if (entry.CheckedTargets != 0)
        {
            writer.Write(entry.CheckedTargets);
        }
    }

    public static void Write(ref WireWriter writer, IReadOnlyCollection<CatalogEntry> entries)
    {
        writer.WriteArrayHeader(entries.Count);
        foreach (var entry in entries)
        {
            Write(ref writer, entry);
        }
    }

    public static void Write(ref WireWriter writer, IReadOnlyList<CatalogChange> changes)
    {
        writer.WriteArrayHeader(changes.Count);
        foreach (var change in changes)
        {
            writer.WriteArrayHeader(ChangeFieldCount);
            writer.Write((byte)change.Action);
            Write(ref writer, change.Entry);
            writer.Write(change.Expected);
        }
    }

    public static CatalogKey ReadKey(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, KeyFieldCount);
        var key = new CatalogKey(reader.ReadString(), (AclResourceType)reader.ReadByte(), reader.ReadString(), reader.ReadString());
        WireArray.SkipFields(ref reader, extra);
        return key;
    }

    public static CatalogEntry ReadEntry(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, EntryFieldCount);
        var entry = new CatalogEntry(ReadKey(ref reader), reader.ReadBinary().ToArray())
        {
            OwnerTopic = reader.ReadString(),
            OwnerSubscription = reader.ReadString(),
            Version = reader.ReadInt64(),
            Writer = reader.ReadString(),
            WriterHost = reader.ReadString(),
            CheckedTargets = extra > 0 ? reader.ReadInt64() : 0,
        };
        WireArray.SkipFields(ref reader, Math.Max(0, extra - 1));
        return entry;
    }

    public static CatalogChange ReadChange(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, ChangeFieldCount);
        var change = new CatalogChange((CatalogAction)reader.ReadByte(), ReadEntry(ref reader), reader.ReadInt64());
        WireArray.SkipFields(ref reader, extra);
        return change;
    }
}
