namespace ClusterLog.Protocol.Links;

/// <summary>The state of a topic that a link copies. Until it is promoted, it refuses producers.</summary>
public enum MirrorState : byte
{
    /// <summary>The link copies its records.</summary>
    Copying = 0,

    /// <summary>The copy has stopped, for a <see cref="MirrorStopReason"/>.</summary>
    Stopped = 1,

    /// <summary>A promotion waits for zero lag. It can still be cancelled.</summary>
    Promoting = 2,

    /// <summary>Its partitions are being closed to the link. This cannot be cancelled.</summary>
    Fencing = 3,

    /// <summary>It is an ordinary topic, which the link no longer changes.</summary>
    Promoted = 4,
}
