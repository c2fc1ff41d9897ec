using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Moves a partition's batches off a frozen leader without waiting for the request timeout. A silent connection is closed only
/// once the partition has another leader. For the <see cref="SenderLoop"/> alone.
/// </summary>
internal sealed class StallMonitor(ClusterAccess access)
{
    /// <summary>How often partitions with unanswered batches are checked.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan SilenceMin = TimeSpan.FromMilliseconds(500);

    private (BrokerConnection? Connection, int Responses) _progress;
    private long _progressAt;
    private TimeSpan _refreshAfter;

    /// <summary>Whether the connection on which the partition has unanswered batches has stopped answering.</summary>
    public bool IsSilent(BrokerConnection connection, long now)
    {
        if (_progress != (connection, connection.ResponseCount))
        {
            (_progress, _progressAt, _refreshAfter) = ((connection, connection.ResponseCount), now, SilenceMin);
        }

        return access.Time.GetElapsedTime(_progressAt, now) >= SilenceMin;
    }

    /// <summary>Abandons a silent connection if the partition has another leader, or else looks for one.</summary>
    public void OnSilent(BrokerConnection connection, PartitionLeader? leader, long now)
    {
        var silence = access.Time.GetElapsedTime(_progressAt, now);
        if (leader is not null && leader.Address != connection.Address)
        {
            access.Connections.Abandon(connection, new ClusterLogException(
                ErrorCode.RequestTimedOut,
                $"Broker {connection.Address} does not answer, and broker {leader.Address} has replaced it as leader.",
                new TimeoutException()));
        }
        else if (silence >= _refreshAfter)
        {
            // Backs off, because a healthy broker may hold a batch for long.
            _refreshAfter = silence * 1.1;
            access.Metadata.RefreshWithout(connection.Address);
        }
    }
}
