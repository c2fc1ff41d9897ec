using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Naming;

/// <summary>
/// The catalog entry that keeps a queue's given name if its stored name has a hash. An entry counts only if its name
/// maps to its resource, so no writer can make one queue appear under the name of another.
/// </summary>
internal static class QueueNameEntry
{
    public const string Kind = "queue.name";

    /// <summary>An SQS queue's definition has its name in the same field, so it needs no second entry.</summary>
    public const string SqsKind = "sqs.queue";

    /// <summary>Marks a topic that the Redis gateway has created, and keeps its key.</summary>
    public const string StreamKind = "redis.stream";

    public static CatalogKey StreamKeyOf(string topic) => new(StreamKind, AclResourceType.Topic, topic);

    public static CatalogEntry ForStream(string key)
    {
        var (topic, json) = (QueueNames.Of(key), new JsonObject { ["Name"] = key }.ToJsonString());
        return new(StreamKeyOf(topic), Encoding.UTF8.GetBytes(json)) { OwnerTopic = topic };
    }

    /// <summary>The entries to create with a queue: none if the stored name shows the given name.</summary>
    public static CatalogEntry[] For(QueueName name)
    {
        var stored = name.ToStoredName();
        if (stored == name.Name || QueueNames.Parse(stored) == name)
        {
            return [];
        }

        var json = new JsonObject { ["Name"] = name.Name, ["VirtualHost"] = name.VirtualHost }.ToJsonString();
        return [new(KeyOf(Kind, stored), Encoding.UTF8.GetBytes(json)) { OwnerSubscription = stored }];
    }

    /// <summary>The given name of a stored name. For the prefix of a virtual host, that of any queue in it.</summary>
    public static QueueName? Find(CatalogSnapshot catalog, string stored) => QueueNames.IsPrefix(stored)
        ? catalog.From(KeyOf(Kind, stored))
            .TakeWhile(entry => entry.Key.Resource.StartsWith(stored, StringComparison.Ordinal))
            .Select(Read)
            .FirstOrDefault(name => name is not null && QueueNames.PrefixOf(name.VirtualHost) == stored)
        : Read(catalog.Find(KeyOf(Kind, stored)))
            ?? Read(catalog.Find(KeyOf(SqsKind, stored)))
            ?? Read(catalog.Find(StreamKeyOf(stored)));

    /// <summary>Null for a missing or malformed entry, and for a name that does not belong to the resource.</summary>
    public static QueueName? Read(CatalogEntry? entry)
    {
        if (entry is null)
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(entry.Value);
            var virtualHost = Text(document.RootElement, "VirtualHost") ?? QueueNames.DefaultVirtualHost;
            var name = Text(document.RootElement, "Name") is { } text ? new QueueName(text, virtualHost) : null;
            return name?.ToStoredName() == entry.Key.Resource ? name : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // Any client with Alter on the queue can write the entry.
            return null;
        }
    }

    private static CatalogKey KeyOf(string kind, string stored) => new(kind, AclResourceType.Subscription, stored);

    private static string? Text(JsonElement json, string field) =>
        json.TryGetProperty(field, out var value) ? value.GetString() : null;
}
