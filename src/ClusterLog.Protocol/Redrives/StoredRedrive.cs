using System.Buffers;
using System.Globalization;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Redrives;

/// <summary>A redrive job as a catalog entry, owned by its subscription and named by its number.</summary>
[WireRecord]
internal sealed partial record StoredRedrive
{
    public const string Kind = "clusterlog.redrive";

    /// <summary>How the failure of a move ends if a record is no dead letter and there is no destination.</summary>
    public const string NoSourceFailure = "it names no source queue.";

    [WireField(As = typeof(byte))]
    public RedriveState State { get; init; }

    /// <summary>When it was requested, in Unix milliseconds.</summary>
    [WireField]
    public long StartedMs { get; init; }

    [WireField]
    public long Limit { get; init; } = long.MaxValue;

    /// <summary>Letters per second; 0 for no limit.</summary>
    [WireField]
    public double Rate { get; init; }

    [WireField]
    public bool Copies { get; init; }

    /// <summary>Whether the subscription is itself a dead-letter queue, whose own records are moved.</summary>
    [WireField]
    public bool IsMove { get; init; }

    /// <summary>The queue that a move fills; empty for each record's source.</summary>
    [WireField]
    public string Destination { get; init; } = string.Empty;

    [WireField]
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>How often a broker has taken the job. Only the latest run may record progress.</summary>
    [WireField]
    public long Runs { get; init; }

    [WireField]
    public long Total { get; init; }

    [WireField]
    public long Redriven { get; init; }

    [WireField]
    public long Gone { get; init; }

    [WireField(As = typeof(int))]
    public ErrorCode Error { get; init; }

    [WireField]
    public string Failure { get; init; } = string.Empty;

    [WireField]
    public long Held { get; init; }

    /// <summary>The positions of letters that <see cref="Redriven"/> counts, but that may not be removed yet.</summary>
    [WireField]
    public IReadOnlyList<long> LastBatch { get; init; } = [];

    /// <summary>Whether a move failed on a record that names no source queue.</summary>
    [WireOptional]
    public bool LacksSource { get; init; }

    /// <summary>Whether it redrives a group's letters into the subscription, and not the subscription's own.</summary>
    [WireOptional]
    public bool IsOfGroup { get; init; }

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
        var job = Read(ref reader);

        // Release 0.3.0 stores this cause only in the text.
        if (job.Failure.EndsWith(NoSourceFailure, StringComparison.Ordinal))
        {
            job = job with { LacksSource = true };
        }

        return reader.Ok && job.IsValid() ? job : null;
    }

    public CatalogEntry ToEntry(CatalogKey key) => new(key, Encode()) { OwnerSubscription = key.Resource };

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        Write(ref writer, this);
        writer.Flush();
        return output.WrittenMemory;
    }

    private bool IsValid() => Enum.IsDefined(State) && Held >= 0
        && this is { Limit: >= 0, Rate: >= 0, Runs: >= 0 and < int.MaxValue, Total: >= 0, Redriven: >= 0, Gone: >= 0 }
        && StartedMs >= 0 && StartedMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        && (IsMove || Destination.Length == 0)
        && Headers.DistinctBy(static header => header.Key).Count() == Headers.Count;
}
