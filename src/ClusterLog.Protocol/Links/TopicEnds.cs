using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>Where the copied records of a topic end.</summary>
/// <param name="Offsets">The end offset of each partition.</param>
[WireRecord]
internal sealed partial record TopicEnds(IReadOnlyList<long> Offsets)
{
    /// <summary>Whether the copy had this record. It had none of a partition that was added later.</summary>
    public bool Contains(int partition, long offset) => partition < Offsets.Count && offset < Offsets[partition];

    public bool Equals(TopicEnds? other) => other is not null && Offsets.SequenceEqual(other.Offsets);

    public override int GetHashCode() => Offsets.Count;
}
