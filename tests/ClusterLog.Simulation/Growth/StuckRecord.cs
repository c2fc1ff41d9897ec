namespace ClusterLog.Simulation.Growth;

/// <summary>Why one record of the growth world stays unfinished for good.</summary>
internal enum StuckRecord
{
    None,

    /// <summary>It is due after the run, and must hold back nothing.</summary>
    Delayed,

    /// <summary>Its retry is due after the run. It holds back its own key, as a parked one does.</summary>
    Retried,
    Parked,
}
