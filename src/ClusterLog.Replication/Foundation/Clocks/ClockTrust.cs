namespace ClusterLog.Replication.Foundation.Clocks;

/// <summary>What a broker's cluster time is based on, weakest first.</summary>
internal enum ClockTrust
{
    /// <summary>No other broker has answered since the start.</summary>
    None,

    /// <summary>The same, but this broker is the metadata's only voter, so it must serve without the others.</summary>
    Local,

    /// <summary>Clocks were compared but did not decide: the time is only known to lie between two of them.</summary>
    Bounded,

    /// <summary>
    /// A majority has agreed on the time. The monotonic clock carries it forward while there is no majority.
    /// </summary>
    Agreed,
}
