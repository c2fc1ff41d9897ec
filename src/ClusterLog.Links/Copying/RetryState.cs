namespace ClusterLog.Links.Copying;

/// <summary>
/// The backoff of one activity, by the monotonic clock. It has no jitter, so that partitions which fail together are
/// retried in one request. Not thread safe.
/// </summary>
internal sealed class RetryState
{
    private const long DelayMsMin = 50;
    private const long DelayMsMax = 2_000;
    private const int DoublingsMax = 6;

    private int _failures;

    /// <summary>Why the last attempt failed; empty if it succeeded.</summary>
    public string Error { get; private set; } = "";

    public long DueAtMs { get; private set; } = long.MinValue;

    /// <summary>Whether it has failed for longer than a leader change takes.</summary>
    public bool IsPersistent => _failures > DoublingsMax;

    public void Fail(string error, long nowMs)
    {
        (Error, DueAtMs) = (error, nowMs + Math.Min(DelayMsMax, DelayMsMin << Math.Min(_failures, DoublingsMax)));
        _failures = Math.Min(_failures + 1, DoublingsMax + 1);
    }

    public void Succeed() => (Error, DueAtMs, _failures) = ("", long.MinValue, 0);
}
