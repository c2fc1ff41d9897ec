using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using Google.Protobuf;

namespace ClusterLog.PubSub.Resources;

/// <summary>
/// The catalog entries that keep, as JSON, the fields of a resource that no native setting holds. They name no other
/// resource, because whoever may describe theirs can list them. Thread safe.
/// </summary>
internal sealed class DefinitionKind<T>(string kind, AclResourceType type)
    where T : class, IMessage<T>, new()
{
    private readonly JsonParser _parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));
    private readonly ConditionalWeakTable<CatalogEntry, T> _parsed = [];

    public string Kind => kind;

    public CatalogKey KeyOf(string stored) => new(kind, type, stored);

    /// <summary>Null if there is none. The result is shared, so clone it before a change.</summary>
    public T? Find(CatalogSnapshot catalog, string stored) => catalog.Find(KeyOf(stored)) is { } entry
        ? _parsed.GetOrAdd(entry, static (entry, self) => self.Parse(entry), this)
        : null;

    /// <summary>Replaces the entry that this catalog has. The entry is deleted with its resource.</summary>
    public CatalogChange Put(CatalogSnapshot catalog, string stored, T value, bool isOwned = true)
    {
        var json = System.Text.Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(value));
        var entry = new CatalogEntry(KeyOf(stored), json)
        {
            OwnerTopic = isOwned && type == AclResourceType.Topic ? stored : "",
            OwnerSubscription = isOwned && type == AclResourceType.Subscription ? stored : "",
        };
        return CatalogChange.Put(entry, catalog.Find(entry.Key)?.Version ?? CatalogChange.Absent);
    }

    private T Parse(CatalogEntry entry)
    {
        try
        {
            return _parser.Parse<T>(System.Text.Encoding.UTF8.GetString(entry.Value.Span));
        }
        catch (Exception error) when (error is IOException or FormatException or ArgumentException)
        {
            // A native client can write any value. The resource then has only its native settings.
            return new();
        }
    }
}
