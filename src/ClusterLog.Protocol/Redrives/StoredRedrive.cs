using System.Buffers;
using System.Globalization;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Redrives;

/// <summary>
/// A redrive job as a catalog entry, owned by its subscription and named by its number.
/// <code>
/// [state, startedMs, limit, rate, copies, isMove, destination, {header: value},
///  runs, total, redriven, gone, error, failure, held, [lastBatch]]
/// </code>
/// </summary>
internal sealed record StoredRedrive
{
    public const string Kind = "clusterlog.redrive";

    /// <summary>How the failure of a move ends if a record is no dead letter and there is no destination.</summary>
    public const string NoSourceFailure = "it names no source queue.";

    private const int FieldCount = 16;

    public RedriveState State { get; init; }

    /// <summary>When it was requested, in Unix milliseconds.</summary>
    public long StartedMs { get; init; }

    public long Limit { get; init; } = long.MaxValue;

    /// <summary>Letters per second; 0 for no limit.</summary>
    public double Rate { get; init; }

    public bool Copies { get; init; }

    /// <summary>Whether the subscription is itself a dead-letter queue, whose own records are moved.</summary>
    public bool IsMove { get; init; }

    /// <summary>The queue that a move fills; empty for each record's source.</summary>
    public string Destination { get; init; } = string.Empty;

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>How often a broker has taken the job. Only the latest run may record progress.</summary>
    public long Runs { get; init; }

    public long Total { get; init; }

    public long Redriven { get; init; }

    public long Gone { get; init; }

    public long Held { get; init; }

    /// <summary>The positions of letters that <see cref="Redriven"/> counts, but that may not be removed yet.</summary>
    public IReadOnlyList<long> LastBatch { get; init; } = [];

    public ErrorCode Error { get; init; }

    public string Failure { get; init; } = string.Empty;

    public bool IsActive => State <= RedriveState.Cancelling;

    public static CatalogKey KeyOf(string subscription, long id) =>
        new(Kind, AclResourceType.Subscription, subscription, id.ToString(CultureInfo.InvariantCulture));

    /// <summary>The job's number; 0 if the key is not that of a job.</summary>
    public static long IdOf(CatalogKey key) =>
        int.TryParse(key.Name, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
        && key == KeyOf(key.Resource, id) ? id : 0;

    /// <summary>Null if the entry is missing or malformed.</summary>
    public static StoredRedrive? Of(CatalogEntry? entry)
    {
        if (entry is null || IdOf(entry.Key) == 0 || entry.OwnerSubscription != entry.Key.Resource)
        {
            return null;
        }

        var reader = new WireReader(entry.Value);
        WireArray.ReadHeader(ref reader, FieldCount);
        var job = new StoredRedrive
        {
            State = (RedriveState)reader.ReadByte(),
            StartedMs = reader.ReadInt64(),
            Limit = reader.ReadInt64(),
            Rate = reader.ReadDouble(),
            Copies = reader.ReadBoolean(),
            IsMove = reader.ReadBoolean(),
            Destination = reader.ReadString(),
            Headers = WireMap.Read(ref reader),
            Runs = reader.ReadInt64(),
            Total = reader.ReadInt64(),
            Redriven = reader.ReadInt64(),
            Gone = reader.ReadInt64(),
            Error = (ErrorCode)reader.ReadInt32(),
            Failure = reader.ReadString(),
            Held = reader.ReadInt64(),
            LastBatch = ReadPositions(ref reader),
        };
        return reader.Ok && job.IsValid() ? job : null;
    }

    public CatalogEntry ToEntry(CatalogKey key) => new(key, Encode()) { OwnerSubscription = key.Resource };

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write((long)State);
        writer.Write(StartedMs);
        writer.Write(Limit);
        writer.Write(Rate);
        writer.Write(Copies);
        writer.Write(IsMove);
        writer.Write(Destination);
        WireMap.Write(ref writer, Headers);
        writer.Write(Runs);
        writer.Write(Total);
        writer.Write(Redriven);
        writer.Write(Gone);
        writer.Write((long)Error);
        writer.Write(Failure);
        writer.Write(Held);
        writer.WriteArrayHeader(LastBatch.Count);
        foreach (var position in LastBatch)
        {
            writer.Write(position);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    private static List<long> ReadPositions(ref WireReader reader)
    {
        List<long> positions = [];
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            positions.Add(reader.ReadInt64());
        }

        return positions;
    }

    private bool IsValid() => Enum.IsDefined(State) && Held >= 0
        && this is { Limit: >= 0, Rate: >= 0, Runs: >= 0 and < int.MaxValue, Total: >= 0, Redriven: >= 0, Gone: >= 0 }
        && StartedMs >= 0 && StartedMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        && (IsMove || Destination.Length == 0)
        && Headers.DistinctBy(static header => header.Key).Count() == Headers.Count;
}
