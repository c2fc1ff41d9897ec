using ClusterLog.Broker.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Batches that come while leadership moves, and what waits for the end of the turn.</content>
internal sealed partial class Partition
{
    private readonly Parking<ProduceWork> _parked;

    /// <summary>Whether this replica leads, knows all that was committed, and is not about to hand over.</summary>
    public bool IsServing => Replica is { IsReadyToServe: true, IsBeingHandedOver: false };

    /// <inheritdoc/>
    public bool HasParked => !_parked.IsEmpty || _gate.IsHolding || _queues is { HasRequests: true };

    /// <inheritdoc/>
    public void ServeParked(long nowMilliseconds)
    {
        _messageIds?.ServeHeld(true);
        _gate.Serve(nowMilliseconds);
        _messageIds?.ServeHeld(false);
        _parked.Serve(Replica, Address, nowMilliseconds);
        _queues?.Propose(nowMilliseconds);
    }

    private void ParkOrRedirect(ProduceWork work)
    {
        if (!_parked.TryPark(Replica, work))
        {
            var leader = Replica.Leader;
            work.Redirect($"{Address} is led by broker {leader} in term {Replica.Term}.", leader, Replica.Term);
        }
    }
}
