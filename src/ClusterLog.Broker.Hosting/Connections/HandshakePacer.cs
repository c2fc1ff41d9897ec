namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>
/// Limits clients' TLS handshakes while a starting broker must refuse their logins. Otherwise their retries can take the CPU that
/// the brokers need to connect to each other, and the cluster never becomes ready. Thread safe.
/// </summary>
internal sealed class HandshakePacer(Func<bool> isReady, TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private long _admittedAt = long.MinValue;

    /// <summary>Admits one connection per <see cref="Interval"/>, so that an operator still learns why. The others wait.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        while (!isReady() && !TryAdmit())
        {
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private bool TryAdmit()
    {
        var last = Interlocked.Read(ref _admittedAt);
        return (last == long.MinValue || time.GetElapsedTime(last) >= Interval)
            && Interlocked.CompareExchange(ref _admittedAt, time.GetTimestamp(), last) == last;
    }
}
