namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>The state of a replica, best first. Brokers send each other these numbers.</summary>
internal enum ReplicaHealth : byte
{
    InSync = 0,

    /// <summary>It runs, but lags or does not vote yet.</summary>
    Behind = 1,

    /// <summary>Its broker is down, or it has stopped or is lost.</summary>
    Offline = 2,
}
