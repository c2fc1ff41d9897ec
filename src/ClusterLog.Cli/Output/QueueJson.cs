using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Cli.Output;

internal sealed record QueueChangedJson(string Queue, string Action);

internal sealed record QueuePurgedJson(string Queue, long Purged);

internal sealed record QueueCountJson(
    string Queue, long Ready, long Delayed, long Retrying, long InFlight, int Consumers)
{
    /// <summary>By how many records the ready and delayed ones may be miscounted. Left out if they are exact.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Uninspected { get; init; }

    /// <summary>Left out if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Parked { get; init; }

    /// <summary>Left out unless the queue's topic is a mirror.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MirrorLink { get; init; }
}

internal sealed record CatalogListJson(IReadOnlyList<CatalogEntryJson> Entries);

internal sealed record CatalogEntryJson(string Kind, string ResourceType, string Resource, string Name, long Version, string Writer, string? Value, byte[]? ValueBase64)
{
    public static CatalogEntryJson From(CatalogEntry entry)
    {
        var (key, text) = (entry.Key, Utf8.IsValid(entry.Value.Span) ? Encoding.UTF8.GetString(entry.Value.Span) : null);
        return new(key.Kind, key.Type.ToString().ToLowerInvariant(), key.Resource, key.Name, entry.Version, entry.Writer, text, text is null ? entry.Value.ToArray() : null);
    }
}
