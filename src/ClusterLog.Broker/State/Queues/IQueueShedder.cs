namespace ClusterLog.Broker.State.Queues;

/// <summary>Drops the waiting records that exceed a subscription's depth limits.</summary>
internal interface IQueueShedder
{
    /// <summary>Sets the replica's timer for when a limit will be exceeded.</summary>
    void Schedule();

    /// <summary>Proposes to drop the current excess.</summary>
    void Shed();
}
