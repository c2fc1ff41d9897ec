using System.Collections.Immutable;
using System.Text;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>The catalog at one metadata version. Immutable; the instance is replaced only by a catalog update.</summary>
internal sealed class CatalogSnapshot
{
    private const int EntryOverheadBytes = 40;

    private static readonly Comparer<CatalogEntry> ByKey = Comparer<CatalogEntry>.Create(static (a, b) => CatalogKey.Compare(a.Key, b.Key));

    private readonly TrackedDictionary<CatalogKey, CatalogEntry> _byKey;

    private CatalogSnapshot(
        ImmutableSortedSet<CatalogEntry> entries, TrackedDictionary<CatalogKey, CatalogEntry> byKey, long sizeBytes) =>
        (Entries, _byKey, SizeBytes) = (entries, byKey, sizeBytes);

    public static CatalogSnapshot Empty { get; } = Of([]);

    /// <summary>All entries, ordered by key.</summary>
    public ImmutableSortedSet<CatalogEntry> Entries { get; }

    /// <summary>An upper bound of the entries' encoded size.</summary>
    public long SizeBytes { get; }

    /// <summary>Faster than adding many entries one by one. Their keys must differ.</summary>
    public static CatalogSnapshot Of(CatalogEntry[] entries) => new(
        ImmutableSortedSet.Create(ByKey, entries),
        new(entries.ToImmutableDictionary(static entry => entry.Key)),
        entries.Sum(static entry => (long)SizeOf(entry)));

    public static int SizeOf(CatalogKey key) => SizeOf(key.Kind) + SizeOf(key.Resource) + SizeOf(key.Name);

    public static int SizeOf(CatalogEntry entry) => EntryOverheadBytes + SizeOf(entry.Key) + entry.Value.Length
        + SizeOf(entry.OwnerTopic) + SizeOf(entry.OwnerSubscription) + SizeOf(entry.Writer) + SizeOf(entry.WriterHost);

    /// <summary>Does not allocate.</summary>
    public CatalogEntry? Find(CatalogKey key) => _byKey.TryGetValue(key, out var entry) ? entry : null;

    public IEnumerable<CatalogEntry> List(string kind) => From(new(kind, 0, string.Empty)).TakeWhile(entry => entry.Key.Kind == kind);

    public IEnumerable<CatalogEntry> List(string kind, AclResourceType type, string resource) =>
        From(new(kind, type, resource)).TakeWhile(entry => entry.Key.Kind == kind && entry.Key.Type == type && entry.Key.Resource == resource);

    /// <summary>The entries from a key on.</summary>
    public IEnumerable<CatalogEntry> From(CatalogKey key)
    {
        var found = Entries.IndexOf(new CatalogEntry(key, default));
        for (var i = found < 0 ? ~found : found; i < Entries.Count; i++)
        {
            yield return Entries[i];
        }
    }

    public IEnumerable<Attachment> AttachmentsOf(string queue) => List(Attachment.Kind, AclResourceType.Subscription, queue).Select(Attachment.Of);

    /// <summary>The consumers that are attached to a queue, on all brokers.</summary>
    public int CountConsumers(string queue) => AttachmentsOf(queue).Count(static attachment => attachment.Role != AttachmentRole.Owner);

    /// <summary>The id of the attachment that owns a temporary queue; null for other queues.</summary>
    public long? OwnerOf(string queue) => AttachmentsOf(queue).FirstOrDefault(static attachment => attachment.Role == AttachmentRole.Owner)?.Id;

    /// <summary>The entries that were added, replaced or removed.</summary>
    public IEnumerable<(CatalogKey Key, CatalogEntry? Before, CatalogEntry? After)> ChangesSince(
        CatalogSnapshot earlier) => _byKey.ChangesSince(earlier._byKey);

    public CatalogSnapshot With(CatalogEntry entry)
    {
        var rest = Without(entry.Key);
        return new(rest.Entries.Add(entry), rest._byKey.Add(entry.Key, entry), rest.SizeBytes + SizeOf(entry));
    }

    public CatalogSnapshot Without(CatalogKey key) =>
        Find(key) is { } entry ? new(Entries.Remove(entry), _byKey.Remove(key), SizeBytes - SizeOf(entry)) : this;

    private static int SizeOf(string text) => Encoding.UTF8.GetByteCount(text);
}
