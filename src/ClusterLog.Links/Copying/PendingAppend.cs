using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Links.Copying;

/// <summary>What one or more fetches brought for a partition, until it becomes one append. Not thread safe.</summary>
internal sealed class PendingAppend
{
    private readonly List<SharedFetch> _fetches = [];

    public List<ReadOnlySequence<byte>> Batches { get; } = [];

    public List<CopiedTransaction> Transactions { get; } = [];

    /// <summary>Offsets that the copy skips, in words; null if there are none.</summary>
    public string? Loss { get; set; }

    public long Bytes { get; private set; }

    public long Records { get; private set; }

    /// <summary>The newest timestamp in the last batch.</summary>
    public long LastTimestampMs { get; private set; }

    /// <summary>The size of the fetches that it keeps in memory.</summary>
    public long RetainedBytes { get; private set; }

    /// <summary>Whether a locate must first show that the fetches did not read a re-created topic.</summary>
    public bool NeedsIdentityCheck { get; set; }

    /// <summary>Set if the topic is to stop after this append.</summary>
    public CopyStop? Stop { get; set; }

    public void Add(IReadOnlyList<ReadOnlySequence<byte>> batches, SharedFetch fetch)
    {
        if (batches.Count == 0)
        {
            return;
        }

        fetch.Retain();
        _fetches.Add(fetch);
        RetainedBytes += fetch.Bytes;
        Span<byte> start = stackalloc byte[RecordBatchHeader.Size];
        foreach (var batch in batches)
        {
            batch.Slice(0, Math.Min(batch.Length, start.Length)).CopyTo(start);
            _ = RecordBatchHeader.TryRead(start, out var header);
            Batches.Add(batch);
            Bytes += batch.Length;
            Records += header.RecordCount;
            LastTimestampMs = header.MaxTimestamp;
        }
    }

    public void AddTransactions(IReadOnlyList<TransactionSpan> spans, long seenAtMs)
    {
        foreach (var span in spans)
        {
            Transactions.Add(new(span, seenAtMs));
        }
    }

    /// <summary>Makes the batches invalid. May be repeated.</summary>
    public void Release()
    {
        _fetches.ForEach(static fetch => fetch.Release());
        _fetches.Clear();
    }
}
