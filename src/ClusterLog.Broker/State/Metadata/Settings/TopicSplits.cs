using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The growths of a topic, oldest first. See docs/internals/growth.md.</summary>
[WireRecord]
internal sealed partial record TopicSplits(ImmutableArray<GrowthStep> Steps)
{
    /// <summary>The latest growth. Only it can be pending.</summary>
    public GrowthStep Last => Steps[^1];

    /// <summary>Null unless a growth has added the partition.</summary>
    public ParentSplit? ParentOf(int partition)
    {
        foreach (var step in Steps)
        {
            if (partition >= step.From && partition < step.To)
            {
                var parent = partition % step.From;
                return new(parent, step.Offsets[parent]);
            }
        }

        return null;
    }

    /// <summary>The partition's parent, then that one's parent, and so on.</summary>
    public IEnumerable<ParentSplit> AncestorsOf(int partition)
    {
        for (var split = ParentOf(partition); split is { } found; split = ParentOf(found.Parent))
        {
            yield return found;
        }
    }

    /// <summary>All partitions that have taken keys from this one, directly or not, each with its split here.</summary>
    public List<(int Partition, long SplitOffset)> DescendantsOf(int partition)
    {
        List<(int Partition, long SplitOffset)> found = [];
        foreach (var step in Steps.Where(step => partition < step.From))
        {
            foreach (var (descendant, split) in found.ToArray())
            {
                found.AddRange(step.ChildrenOf(descendant).Select(child => (child, split)));
            }

            found.AddRange(step.ChildrenOf(partition).Select(child => (child, step.Offsets[partition])));
        }

        return found;
    }

    /// <summary>Whether later records of a record's key may be in a descendant.</summary>
    public bool IsBelowSplit(int partition, long offset) =>
        Steps.Any(step => partition < step.From && offset < step.Offsets[partition]);

    /// <summary>The splits of a copy whose partitions end at these offsets, so that none lies past its parent.</summary>
    public TopicSplits LimitedTo(IReadOnlyList<long> ends) => new([.. Steps.Select(step => step with
    {
        Offsets = [.. step.Offsets.Select((offset, parent) => Math.Min(offset, ends[parent]))],
    })]);

    public bool Equals(TopicSplits? other) => other is not null && Steps.SequenceEqual(other.Steps);

    public override int GetHashCode() => Steps.Length;

    private void Validate(ref WireReader reader)
    {
        if (reader.Ok && Steps.IsEmpty)
        {
            reader.Fail("at least one growth", "none");
        }
    }
}

/// <summary>Where a partition's keys were before it was added.</summary>
/// <param name="Parent">The partition that had them.</param>
/// <param name="Offset">The split offset: the parent's records of these keys lie below it.</param>
internal readonly record struct ParentSplit(int Parent, long Offset)
{
    /// <summary>The offset while producers may still write these keys to the parent.</summary>
    public const long Pending = -1;

    public bool IsPending => Offset == Pending;
}
