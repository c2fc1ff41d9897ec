using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Long-polls for record batches of partitions that the broker leads.</summary>
/// <param name="MaxWaitMs">How long to wait for <c>minBytes</c>; 0: do not wait.</param>
/// <param name="MinBytes">Respond once this many bytes of batches are available, over all partitions.</param>
/// <param name="MaxBytes">The limit on bytes of batches in the response, over all partitions.</param>
/// <param name="Partitions">A repeated partition gets InvalidArgument.</param>
[WireRequest<FetchResponse>(6, Quota = ApiQuota.Fetch)]
internal readonly partial record struct FetchRequest(
    int MaxWaitMs, int MinBytes, int MaxBytes, IReadOnlyList<FetchPartition> Partitions)
{
    /// <summary>The consumer's rack, to read from a follower there. Ignored below feature level 20.</summary>
    [WireOptional(Interned = true)]
    public string? Rack { get; init; }
}

/// <summary>The batches from the requested offsets on.</summary>
/// <param name="Partitions">In request order.</param>
[WireRecord]
internal readonly partial record struct FetchResponse(IReadOnlyList<FetchedPartition> Partitions);
