using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Machines;

/// <summary>Asks a parent's leader whether a reader has finished the records below a split offset.</summary>
[WireRecord]
internal sealed partial record ParentQuestion(string Topic, int Parent, long SplitOffset)
{
    /// <summary>The subscription that reads; zero for a group.</summary>
    [WireOptional]
    public LogIndex Subscription { get; init; }

    /// <summary>The group's committed offset; negative if it has none.</summary>
    [WireOptional]
    public long Committed { get; init; } = -1;

    /// <summary>If set, an ancestor asks a descendant instead which of these keys it is working on.</summary>
    [WireOptional]
    public IReadOnlyList<ulong>? Keys { get; init; }
}

/// <summary>The answer to a <see cref="ParentQuestion"/>.</summary>
internal readonly record struct ParentAnswer(ParentState State)
{
    public static ParentAnswer Unknown => new(ParentState.Unknown);
}

/// <summary>How far the reader is. The numbers are on the wire; release 0.4.0 has 3 to 5 for unfinished too.</summary>
internal enum ParentState
{
    /// <summary>The leader did not answer.</summary>
    Unknown = 0,
    Unfinished = 1,
    Finished = 2,

    /// <summary>Records of a subscription are left, and hold back only the <see cref="HeldKeys.Keys"/>.</summary>
    Listed = 6,

    /// <summary>Records of a subscription are left, and the leader has yet to read their keys.</summary>
    Sorting = 7,
}
