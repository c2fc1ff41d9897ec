namespace ClusterLog.Client.Queues;

/// <summary>What becomes of a leased record in this client.</summary>
internal enum LeaseState
{
    /// <summary>It waits for somebody to work on it.</summary>
    Waiting,

    /// <summary>Somebody works on it.</summary>
    Taken,

    /// <summary>What has become of it is on its way to the broker, or was told.</summary>
    Settling,
}
