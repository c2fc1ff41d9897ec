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

    /// <summary>The member that has the parent, if it is known since when. See <see cref="NameOf"/>.</summary>
    [WireOptional]
    public string Member { get; init; } = "";

    /// <summary>How long that member has had the parent.</summary>
    [WireOptional]
    public long AssignedMs { get; init; }

    /// <summary>All that relates a request for offsets to a member of a group.</summary>
    public static string NameOf(string clientName, string host) => $"{clientName}@{host}";
}

/// <summary>The answer to a <see cref="ParentQuestion"/>.</summary>
/// <param name="End">The partition's last stable offset; negative if it is unknown.</param>
internal readonly record struct ParentAnswer(ParentState State, long End)
{
    public static ParentAnswer Unknown => new(ParentState.Unknown, -1);
}

/// <summary>How far the reader is. The numbers are on the wire.</summary>
internal enum ParentState
{
    /// <summary>The leader did not answer.</summary>
    Unknown = 0,
    Unfinished = 1,
    Finished = 2,

    /// <summary>As <see cref="NotStarted"/>, but the member has chosen to start at the end of the partition.</summary>
    Skipped = 3,

    /// <summary>Records are left, and the group has no offset, or one whose record was deleted.</summary>
    NotStarted = 4,

    /// <summary>Compaction has removed the records that are left. A member may have fetched them before.</summary>
    Compacted = 5,
}
