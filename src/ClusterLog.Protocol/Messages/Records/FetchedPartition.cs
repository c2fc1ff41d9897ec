using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition in a fetch response.</summary>
/// <param name="Error">0, or why the partition returned nothing.</param>
/// <param name="HighWatermark">One past the last committed record; -1 if unknown after an error.</param>
/// <param name="LogStart">The first readable offset; -1 if unknown after an error.</param>
/// <param name="Batches">Committed batches, by offset. The first can start below the requested offset.</param>
[WireRecord]
internal readonly partial record struct FetchedPartition(
    string Topic,
    int Partition,
    ErrorCode Error,
    long HighWatermark,
    long LogStart,
    [WireField(ZeroCopy = true)] IReadOnlyList<ReadOnlySequence<byte>> Batches)
{
    /// <summary>The last stable offset.</summary>
    [WireIgnore]
    public long StableOffset { get; init; }

    /// <summary>For a link: see <see cref="SourceFetchResult"/>.</summary>
    [WireIgnore]
    public HistoryCheck History { get; init; }

    /// <inheritdoc cref="History"/>
    [WireIgnore]
    public long Mark { get; init; }

    /// <inheritdoc cref="History"/>
    [WireIgnore]
    public long TombstoneHorizon { get; init; }

    /// <inheritdoc cref="History"/>
    [WireIgnore]
    public IReadOnlyList<TransactionSpan>? Transactions { get; init; }

    /// <summary>The broker in the request's rack to fetch from instead; 0: none.</summary>
    [WireOptional]
    public int Follower { get; init; }

    /// <summary>
    /// The first offset of the oldest open transaction, if there is one. Clients end their lag there.
    /// </summary>
    [WireOptional]
    public long? OpenFrom { get; init; }
}
