using ClusterLog.Protocol;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Requests that come while leadership moves. Refused, each would be sent again and again until somebody takes it, with a pause in
/// between; so they wait here, in the order in which they came, for the moment in which it is known who does. They are bounded by
/// what clients may have in flight, like all requests, and by their deadlines. Owned by the group's shard.
/// </summary>
/// <param name="serve">Serves a request, or sends it to the leader.</param>
internal sealed class Parking<TWaiting>(Action<TWaiting> serve)
    where TWaiting : Waiting
{
    /// <summary>
    /// The longest wait. A transfer that fails is given up after an election timeout, one second unless configured
    /// otherwise, and then this replica goes on leading.
    /// </summary>
    private const int MillisecondsMax = 2_000;

    private readonly Queue<TWaiting> _parked = new();

    public bool IsEmpty => _parked.Count == 0;

    /// <summary>Has a request wait, if this replica is about to serve, or to know the one that does; else false.</summary>
    public bool TryPark(Replica replica, TWaiting request)
    {
        if (!IsLeaderExpected(replica))
        {
            return false;
        }

        request.ParkedUntilMilliseconds = Math.Min(request.DeadlineMilliseconds, replica.NowMilliseconds + MillisecondsMax);
        _parked.Enqueue(request);
        return true;
    }

    /// <summary>Serves those who waited, once it is known who leads, and gives up on those who have waited too long.</summary>
    /// <param name="what">What has no leader, in words.</param>
    public void Serve(Replica replica, object what, long nowMilliseconds)
    {
        while (_parked.TryPeek(out var request))
        {
            if (!IsLeaderExpected(replica))
            {
                _parked.Dequeue();
                serve(request);
            }
            else if (request.ParkedUntilMilliseconds <= nowMilliseconds)
            {
                _parked.Dequeue();
                request.Fail(
                    ErrorCode.LeaderNotAvailable, $"{what} has had no available leader for {MillisecondsMax} ms.");
            }
            else
            {
                break;
            }
        }
    }

    private static bool IsLeaderExpected(Replica replica) => replica.Leads
        ? !replica.IsReadyToServe || replica.IsBeingHandedOver
        : replica.AwaitsSuccessor;
}
