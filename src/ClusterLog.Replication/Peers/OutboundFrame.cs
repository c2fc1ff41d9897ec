using ClusterLog.Raft;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Replication.Peers;

/// <summary>A frame that waits to be encoded.</summary>
/// <param name="Group">The group of a Raft message.</param>
/// <param name="Content">A <see cref="RaftMessage"/> or one of the other contents; the frame's own.</param>
/// <param name="SizeBytes">What it weighs against the bound: at least what it takes on the wire.</param>
internal readonly record struct OutboundFrame(GroupId Group, object Content, long SizeBytes)
{
    /// <summary>False for a part, whose whole frame counts against the bound in its place.</summary>
    public bool IsCounted { get; init; } = true;

    /// <summary>The entries whose payloads it is encoded from.</summary>
    public IReadOnlyList<LogEntry> Entries => Content is AppendRequest append ? append.Entries : [];

    /// <summary>The frame of a message, on the thread of the shard that sends it. The peer may take long.</summary>
    public static OutboundFrame Of(GroupId group, RaftMessage message, long sizeBytes) =>
        message is AppendRequest append && append.Entries.CopyCrowded() is { } copies
            ? new OutboundFrame(group, append with { Entries = copies }, sizeBytes)
            : new OutboundFrame(group, message, sizeBytes);

    /// <summary>Takes a share of each payload, in the turn of the shard that sends it.</summary>
    /// <exception cref="InvalidOperationException">A payload is gone.</exception>
    public void Retain()
    {
        var entries = Entries;
        for (var i = 0; i < entries.Count; i++)
        {
            PayloadSlice.Share(entries[i]);
        }
    }

    /// <summary>Gives back those shares, and the message. Once.</summary>
    public void Release()
    {
        var entries = Entries;
        for (var i = 0; i < entries.Count; i++)
        {
            PayloadSlice.Of(entries[i].Payload)?.GiveBack();
        }

        (Content as RaftMessage)?.GiveBack();
    }
}
