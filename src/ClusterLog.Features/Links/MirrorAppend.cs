using System.Buffers;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Features.Links;

/// <summary>All committed records that a source has from one offset up to another.</summary>
/// <param name="From">Must not be beyond the end of the mirror's log, which includes appends in flight.</param>
/// <param name="Batches">In a stored format, ascending and within the range. There may be gaps anywhere.</param>
/// <param name="StartOffset">The mirror is trimmed to this offset, or to its end if that is lower.</param>
/// <param name="Checkpoint">
/// As of <paramref name="NextOffset"/>. It costs no extra entry if the end advances. Null keeps the stored one, but
/// without its mark if the end advances.
/// </param>
internal sealed record MirrorAppend(
    long From,
    IReadOnlyList<ReadOnlySequence<byte>> Batches,
    long NextOffset,
    long StartOffset,
    MirrorCheckpoint? Checkpoint)
{
    /// <inheritdoc cref="CopiedRange.AgesFromCopy"/>
    public bool AgesFromCopy { get; init; }

    /// <inheritdoc cref="CopiedRange.Transactions"/>
    public MirrorTransactionsCommand? Transactions { get; init; }
}
