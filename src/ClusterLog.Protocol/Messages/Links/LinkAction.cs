namespace ClusterLog.Protocol.Messages;

/// <summary>What a <see cref="ControlLinkRequest"/> does.</summary>
internal enum LinkAction : byte
{
    Pause = 0,
    Resume = 1,
    Promote = 2,
    Failover = 3,
    Delete = 4,
}
