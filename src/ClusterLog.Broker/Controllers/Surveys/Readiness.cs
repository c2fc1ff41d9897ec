namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// Keeps readiness from flapping. A broker becomes ready only when all of its replicas are in sync, and stays ready
/// through an election or the creation of a topic. One writer; read from any thread.
/// </summary>
internal sealed class Readiness(TimeProvider time)
{
    /// <summary>How long a ready broker may have replicas that lack a leader or are out of sync.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private long? _troubledSince;
    private long? _behindSince;
    private volatile bool _isReady;
    private volatile bool _isLagging;

    public bool IsReady => _isReady;

    /// <summary>Whether replicas have been out of sync for longer than <see cref="Grace"/>.</summary>
    public bool IsLagging => _isLagging;

    /// <param name="isServing">The conditions that have no grace period hold.</param>
    /// <param name="isSettled">The broker's groups have leaders.</param>
    /// <param name="isBehind">One of its replicas is out of sync.</param>
    /// <param name="isDiverting">Extends the grace period, or both ends of a cut path would be unready at once.</param>
    public void Note(bool isServing, bool isSettled, bool isBehind, bool isDiverting = false)
    {
        var isTroubled = isBehind || !isSettled;
        _troubledSince = isTroubled ? _troubledSince ?? time.GetTimestamp() : null;
        _behindSince = isBehind ? _behindSince ?? time.GetTimestamp() : null;
        _isReady = isServing && (!isTroubled || (_isReady && (isDiverting || !HasLasted(_troubledSince))));
        _isLagging = HasLasted(_behindSince);
    }

    private bool HasLasted(long? since) => since is { } start && time.GetElapsedTime(start) >= Grace;
}
