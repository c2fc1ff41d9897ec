using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Machines;

/// <summary>What a subscription's records below a split offset hold back in the partition's descendants.</summary>
/// <param name="Keys">The hashes of the keys, if the state is <see cref="ParentState.Listed"/>.</param>
[WireRecord]
internal sealed partial record HeldKeys(ParentState State, IReadOnlyList<ulong> Keys)
{
    /// <summary>With more keys, the state is <see cref="ParentState.Unfinished"/>, which holds back all.</summary>
    public const int Max = 16_384;

    /// <summary>Whether it is known which keys are held back, if any.</summary>
    public bool IsKnown => State is ParentState.Finished or ParentState.Listed;

    public bool IsEmpty => IsKnown && Keys.Count == 0;

    /// <summary>Whether other keys proceed, at the latest once the leader has read its log.</summary>
    public bool IsPerKey => State is ParentState.Listed or ParentState.Sorting;
}
