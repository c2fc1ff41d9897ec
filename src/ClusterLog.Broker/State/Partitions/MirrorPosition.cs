using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>The committed state of a mirror partition.</summary>
/// <param name="Start">The first offset that is not trimmed.</param>
/// <param name="End">The offset after the copied records. It stays at the fence when producers take over.</param>
/// <param name="Checkpoint">The latest one. Its mark is -1 unless it was stored at <paramref name="End"/>.</param>
internal readonly record struct MirrorPosition(long Start, long End, bool IsFenced, MirrorCheckpoint Checkpoint)
{
    /// <inheritdoc cref="MirrorProgress.Transactions"/>
    public ImmutableArray<CopiedTransaction> Transactions { get; init; } = [];
}
