using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Links.Sources;

/// <summary>Fetches committed records from one broker of the source. One call at a time.</summary>
internal interface ISourceReader : IAsyncDisposable
{
    /// <summary>
    /// Returns a result for every position, in their order. Earlier positions get their records first. It waits only
    /// if no partition has any.
    /// </summary>
    /// <param name="bytesMax">For all partitions together. A first batch may be larger.</param>
    /// <exception cref="SourceException">The connection failed. The next call connects again.</exception>
    Task<SourceFetch> FetchAsync(
        IReadOnlyList<SourcePosition> positions, int bytesMax, TimeSpan wait, CancellationToken cancellationToken);
}

/// <summary>Where a partition's copy continues.</summary>
/// <param name="TopicId">The source's id of the topic, or empty.</param>
/// <param name="Mark">From the <see cref="FetchedPartition"/> that ended at this offset; -1 if there is none.</param>
internal readonly record struct SourcePosition(TopicPartition Partition, Guid TopicId, long Offset, long Mark);

/// <summary>The result of a fetch. Its batches stay valid until it is disposed, also during later fetches.</summary>
/// <param name="WireBytes">The size of the response, for the bandwidth limit.</param>
internal sealed record SourceFetch(IReadOnlyList<FetchedPartition> Partitions, int WireBytes, IDisposable? Memory)
    : IDisposable
{
    /// <summary>Whether the source checked the positions' topic ids. If not, a locate precedes each append.</summary>
    public bool ChecksTopicIds { get; init; }

    /// <summary>Identifies the connection. A new one may lead to a source that was restored meanwhile.</summary>
    public object? Connection { get; init; }

    public void Dispose() => Memory?.Dispose();
}

/// <summary>What a fetch returned for one partition.</summary>
/// <param name="Range">Valid if the outcome is Read or OutOfRange.</param>
/// <param name="Batches">
/// In a stored format, at their original offsets, ascending, from the position on. They hold committed records only,
/// and no markers. There may be gaps before, between and after them.
/// </param>
/// <param name="NextOffset">The source has no other committed record between the position and this offset.</param>
/// <param name="Mark">
/// Identifies the source's history up to <paramref name="NextOffset"/>, such as by a leader epoch. A later fetch
/// detects with it that those offsets now hold other records. With OutOfRange, it is for the source's start.
/// </param>
internal readonly record struct FetchedPartition(
    FetchOutcome Outcome, SourceRange Range, IReadOnlyList<ReadOnlySequence<byte>> Batches, long NextOffset, long Mark)
{
    /// <summary>Explains an outcome other than Read.</summary>
    public string? Message { get; init; }

    /// <summary>Whether offsets up to <see cref="NextOffset"/> are missing that compaction may have removed.</summary>
    public bool HasCompactedGap { get; init; }

    /// <summary>The source may have removed tombstones below this offset; null if it does not say.</summary>
    public long? TombstoneHorizon { get; init; }

    /// <summary>With Retry: the source has the position, but lets the link read only later records.</summary>
    public bool IsWithheld { get; init; }

    /// <summary>The transactions that wrote the batches, from a native source.</summary>
    public IReadOnlyList<TransactionSpan>? Transactions { get; init; }
}

internal enum FetchOutcome
{
    Read,

    /// <summary>Locate the partition again, and retry: for a new leader, an unknown topic or a denial.</summary>
    Retry,

    /// <summary>The position is below the source's start.</summary>
    OutOfRange,

    /// <summary>The source has certainly lost or replaced records below the position.</summary>
    Truncated,

    /// <summary>The batch at the position is one that this cluster cannot store.</summary>
    Invalid,
}
