using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>One growth. Partition c, for From &lt;= c &lt; To, takes keys from its parent, c mod From.</summary>
/// <param name="To">The partition count afterwards, a multiple of <see cref="From"/>.</param>
/// <param name="Offsets">For each earlier partition, its <see cref="ParentSplit.Offset"/>.</param>
[WireRecord]
internal sealed partial record GrowthStep(int To, ImmutableArray<long> Offsets)
{
    /// <summary>The partition count before.</summary>
    public int From => Offsets.Length;

    public bool IsPending => Offsets.AsSpan().Contains(ParentSplit.Pending);

    /// <summary>The added partitions that do not accept records yet.</summary>
    public int ClosedCount => Offsets.AsSpan().Count(ParentSplit.Pending) * ((To / From) - 1);

    public static GrowthStep Begin(int from, int to) => new(to, [.. Enumerable.Repeat(ParentSplit.Pending, from)]);

    public IEnumerable<int> ChildrenOf(int parent)
    {
        for (var child = parent + From; child < To; child += From)
        {
            yield return child;
        }
    }

    public bool Equals(GrowthStep? other) =>
        other is not null && To == other.To && Offsets.AsSpan().SequenceEqual(other.Offsets.AsSpan());

    public override int GetHashCode() => To;

    private void Validate(ref WireReader reader)
    {
        if (reader.Ok && (From == 0 || To <= From || To % From != 0))
        {
            reader.Fail("a growth to a multiple", $"one from {From} to {To} partitions");
        }
    }
}
