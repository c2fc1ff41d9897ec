namespace ClusterLog.Broker.State.Queues;

/// <summary>How a lease treats suspects (see <see cref="Suspects"/>). The numbers are stored in partition logs.</summary>
internal enum IsolationMode : byte
{
    /// <summary>No isolation: every expired lease is a failure.</summary>
    Off = 0,

    /// <summary>Suspects are leased with other records. The client runs them one at a time and announces each beforehand.</summary>
    ByClient = 1,

    /// <summary>A suspect is the only record of its lease.</summary>
    ByBroker = 2,

    /// <summary>Suspects are left for other leases, because the client already holds one.</summary>
    Deferred = 3,
}
