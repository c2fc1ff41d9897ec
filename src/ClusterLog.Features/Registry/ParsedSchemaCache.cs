using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Registry;

/// <summary>
/// The parsed form of recently used schemas. Thread safe. Entries are keyed by content, so they never become stale.
/// When it is full, it evicts those that were not used since the last sweep (second chance).
/// </summary>
/// <param name="bytesMax">The most text that the entries were parsed from. Parsed, it is several times larger.</param>
internal sealed class ParsedSchemaCache(long bytesMax = SchemaLimits.ResolvedBytesMax)
{
    private const int EntryBytes = 1 << 10;

    private readonly ConcurrentDictionary<Guid, Entry> _entries = new();
    private readonly Lock _gate = new();
    private readonly Queue<(Guid Key, Entry Entry, long Bytes)> _order = new();
    private long _bytes;

    public int Count => _entries.Count;

    /// <summary>Parses a schema without caching it.</summary>
    /// <exception cref="SchemaException">This version cannot parse it.</exception>
    public static ParsedSchema Parse(StoredSchema schema) =>
        SchemaParser.Parse(schema.Unpack(), schema.Dependencies, out _);

    /// <summary>Never parses, waits or allocates.</summary>
    public bool TryGet(StoredSchema schema, [NotNullWhen(true)] out ParsedSchema? parsed)
    {
        parsed = _entries.TryGetValue(schema.Guid, out var entry) ? entry.Use() : null;
        return parsed is not null;
    }

    /// <summary>Parses on the calling thread after a miss, which can take milliseconds.</summary>
    /// <exception cref="SchemaException">This version cannot parse it.</exception>
    public ParsedSchema Get(StoredSchema schema)
    {
        if (TryGet(schema, out var cached))
        {
            return cached;
        }

        var entry = new Entry(SchemaParser.Parse(schema.Unpack(), schema.Dependencies, out var bytes));
        lock (_gate)
        {
            if (!_entries.ContainsKey(schema.Guid))
            {
                Evict(bytes + EntryBytes);
                _entries[schema.Guid] = entry;
                _order.Enqueue((schema.Guid, entry, bytes + EntryBytes));
                _bytes += bytes + EntryBytes;
            }
        }

        return entry.Parsed;
    }

    private void Evict(long neededBytes)
    {
        for (var chances = _order.Count; _bytes + neededBytes > bytesMax && _order.TryDequeue(out var oldest);)
        {
            if (chances-- > 0 && oldest.Entry.WasUsed)
            {
                oldest.Entry.WasUsed = false;
                _order.Enqueue(oldest);
            }
            else
            {
                _entries.TryRemove(oldest.Key, out _);
                _bytes -= oldest.Bytes;
            }
        }
    }

    private sealed class Entry(ParsedSchema parsed)
    {
        public ParsedSchema Parsed => parsed;

        /// <summary>Set without the lock. A lost update only evicts early.</summary>
        public bool WasUsed { get; set; }

        public ParsedSchema Use()
        {
            // Reading first keeps the cache line shared between cores.
            if (!WasUsed)
            {
                WasUsed = true;
            }

            return parsed;
        }
    }
}

internal static class ParsedSchemaCaches
{
    private static readonly ConditionalWeakTable<ClientServices, ParsedSchemaCache> ByBroker = [];

    /// <summary>Created on first use, so that a broker without schemas does not load the parsers.</summary>
    public static ParsedSchemaCache ParsedSchemas(this ClientServices services) =>
        ByBroker.GetValue(services, static _ => new());
}
