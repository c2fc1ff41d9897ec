using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>The records in a partition's ancestors that have the message ids of a batch. Immutable.</summary>
/// <param name="originals">By their duplicates' places in the batch; null if an ancestor could not tell.</param>
internal sealed class InheritedIds(Dictionary<int, OriginalRecord>? originals)
{
    public static InheritedIds Unknown { get; } = new(null);

    public bool IsKnown => originals is not null;

    public OriginalRecord? Find(int index) => originals?.TryGetValue(index, out var found) == true ? found : null;

    /// <summary>The partition of each of <see cref="MessageIdVerdict.Offsets"/>; empty if all are its own.</summary>
    public int[] PartitionsOf(long[] offsets, int own) => originals is { Count: > 0 }
        ? [.. offsets.Select((offset, index) => Find(index) is { } one && offset == ~one.Offset ? one.Partition : own)]
        : [];
}

/// <summary>A committed record in an ancestor.</summary>
/// <param name="Index">The place in the batch of the record that has the same message id.</param>
[WireRecord]
internal readonly partial record struct OriginalRecord(int Index, int Partition, [WireField(Min = 0)] long Offset);
