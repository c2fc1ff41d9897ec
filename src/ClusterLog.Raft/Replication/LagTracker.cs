namespace ClusterLog.Raft.Replication;

/// <summary>
/// Measures a member's lag in time: the ticks since the last moment whose committed entries it holds. This is how Kafka
/// applies <c>replica.lag.time.max.ms</c>. Unlike a count of entries, it does not grow with the write rate. It is only
/// reported; no Raft decision depends on it.
/// </summary>
/// <param name="ticksMax">A member that lags more stops keeping up, and keeps up again at half of this.</param>
internal struct LagTracker(int ticksMax)
{
    private const int Unknown = int.MaxValue - 1;

    // The commit index of _targetTicks ago, which the member has to reach next.
    private LogIndex _target;
    private int _targetTicks;
    private int _ticks;
    private bool _hasFallenBehind;

    /// <summary>Starts a term. A member must show that it holds the leader's log, unless that is empty.</summary>
    public void Reset(LogIndex lastIndex)
    {
        _hasFallenBehind = lastIndex > LogIndex.Zero;
        (_target, _targetTicks, _ticks) = (lastIndex, 0, _hasFallenBehind ? Unknown : 0);
    }

    /// <summary>The connection was lost. What the member acknowledged before says nothing about it now.</summary>
    public void Forget() => (_target, _targetTicks, _ticks, _hasFallenBehind) = (LogIndex.Zero, Unknown, Unknown, true);

    /// <param name="match">What the member holds; null while the leader is probing for that.</param>
    /// <param name="commit">The leader's commit index.</param>
    public void Tick(LogIndex? match, LogIndex commit)
    {
        _hasFallenBehind = !KeepsUp(match, commit);
        _ticks = Later(Lag(match, commit));
        if (match >= _target)
        {
            (_target, _targetTicks) = (commit, 0);
        }

        _targetTicks = Later(_targetTicks);
    }

    public readonly bool KeepsUp(LogIndex? match, LogIndex commit) =>
        Lag(match, commit) <= (_hasFallenBehind ? ticksMax / 2 : ticksMax);

    private static int Later(int ticks) => Math.Min(ticks + 1, Unknown);

    private readonly int Lag(LogIndex? match, LogIndex commit) =>
        match >= commit ? 0
        : match >= _target ? _targetTicks
        : _ticks;
}
