using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// Whether groups that have no leader, or are behind it, keep a broker from being ready. One writer; read from any thread.
/// </summary>
internal sealed class Settling(TimeProvider time)
{
    /// <summary>
    /// How long such groups keep this broker from being ready where they are the smaller part: the others are not to wait for
    /// them without end.
    /// </summary>
    public static readonly TimeSpan UnsettledMax = TimeSpan.FromSeconds(60);

    private readonly Lock _gate = new();
    private ReplicaSummary _replicas;
    private long _settledAt = time.GetTimestamp();
    private long _ledAt = time.GetTimestamp();

    /// <summary>The replicas at the last look.</summary>
    public ReplicaSummary Replicas
    {
        get
        {
            lock (_gate)
            {
                return _replicas;
            }
        }
    }

    /// <summary>For how long there has been a group here whose leader is not known.</summary>
    public TimeSpan WithoutLeaderFor
    {
        get
        {
            lock (_gate)
            {
                return _replicas.WithoutLeader == 0 ? TimeSpan.Zero : time.GetElapsedTime(_ledAt);
            }
        }
    }

    /// <summary>All groups have leaders and follow them, or so few do not, for so long, that nothing is to wait for them.</summary>
    public bool IsSettled
    {
        get
        {
            lock (_gate)
            {
                var unsettled = _replicas.WithoutLeader + _replicas.CatchingUp;
                return _replicas.Groups > 0
                    && (unsettled == 0
                        || (2 * unsettled <= _replicas.Groups && time.GetElapsedTime(_settledAt) >= UnsettledMax));
            }
        }
    }

    /// <summary>The replicas were looked at.</summary>
    public void Note(ReplicaSummary replicas)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            _replicas = replicas;
            _ledAt = replicas.WithoutLeader == 0 ? now : _ledAt;
            _settledAt = replicas.WithoutLeader + replicas.CatchingUp == 0 ? now : _settledAt;
        }
    }
}
