namespace ClusterLog.Protocol;

/// <summary>What goes on with a record that is work of a subscription. The numbers are on the wire.</summary>
public enum WorkState : byte
{
    /// <summary>Workers get it next: it was never handed out, or comes again and is due.</summary>
    Ready = 1,

    /// <summary>It was never handed out, and is not due yet.</summary>
    Delayed = 2,

    /// <summary><see cref="InFlight"/>, or <see cref="Ready"/> because its lease has expired.</summary>
    Leased = 3,

    /// <summary><see cref="Retrying"/>, or <see cref="Ready"/> because its retry is due.</summary>
    Waiting = 4,

    /// <summary>It is a dead letter, and holds back the later records of its key.</summary>
    Parked = 5,

    /// <summary>A worker holds it under a lease that has not expired. Brokers up to 0.2.0 refuse this state.</summary>
    InFlight = 6,

    /// <summary>
    /// It was released or has failed, and is not due again yet. Brokers up to 0.2.0 refuse this state.
    /// </summary>
    Retrying = 7,
}
