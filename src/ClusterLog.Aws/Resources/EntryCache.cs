using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Aws.Resources;

/// <summary>Parses each version of a catalog entry once. Thread safe.</summary>
internal sealed class EntryCache<T>(Func<CatalogEntry, Definition, T> parse)
    where T : class
{
    private readonly ConditionalWeakTable<CatalogEntry, T> _parsed = [];

    public T? Get(CatalogEntry? entry)
    {
        try
        {
            return entry is null ? null : _parsed.GetOrAdd(entry, static (entry, parse) => parse(entry, Definition.Of(entry)), parse);
        }
        catch (Exception error) when (error is JsonException or AwsException or FormatException or OverflowException)
        {
            // A native client can write any value. Skipping it keeps listings working for everyone else.
            return null;
        }
    }

    public IEnumerable<T> Get(IEnumerable<CatalogEntry> entries) => entries.Select(Get).OfType<T>();
}
