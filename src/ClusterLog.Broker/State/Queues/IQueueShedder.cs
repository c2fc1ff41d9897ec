using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Drops the waiting records that exceed a subscription's depth limits or have expired.</summary>
internal interface IQueueShedder
{
    /// <summary>Whether records are being looked for or dropped, so that counts are about to change.</summary>
    bool IsBusy { get; }

    /// <summary>Sets the replica's timer for when a limit will be exceeded.</summary>
    void Schedule();

    /// <summary>Proposes to drop the current excess.</summary>
    void Shed();

    /// <summary>Proposes to drop a new excess ahead of this turn's leases, so that they do not get it.</summary>
    void ShedBeforeLeases();

    /// <summary>Whether waiting records below an offset have expired or exceed a limit, or may have.</summary>
    /// <param name="includesLater">Whether records count that will expire later.</param>
    bool HasDiscards(SubscriptionInfo subscription, long end, bool includesLater);

    /// <summary>The offset below which a subscription's records have outlived its TTL; 0 without one.</summary>
    long TtlEnd(SubscriptionInfo subscription);
}
