namespace ClusterLog.Broker.State.Queues;

/// <summary>What goes on with records that were delivered and are not done. The numbers are in states on disk.</summary>
internal enum RunState : byte
{
    /// <summary>Somebody has them, until the lease runs out.</summary>
    Leased = 1,

    /// <summary>They were given back or have failed, and come again.</summary>
    Waiting = 2,

    /// <summary>They have failed too often or were rejected, and are on their way to the dead letters.</summary>
    Dead = 3,

    /// <summary>
    /// They are among the dead letters, and in the way of their key until they are delivered again or dropped. Only records with a
    /// key are.
    /// </summary>
    Parked = 4,
}
