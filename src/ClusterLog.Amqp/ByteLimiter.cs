using System.Threading.RateLimiting;

namespace ClusterLog.Amqp;

/// <summary>Reserves memory in order of arrival. A request above the capacity takes all of it. Thread safe.</summary>
internal sealed class ByteLimiter(long capacityBytes) : IDisposable
{
    /// <summary>Permits are 32-bit, and thousands of connections may each wait for many megabytes.</summary>
    private const int PermitBytes = 64 << 10;

    private readonly ConcurrencyLimiter _limiter =
        new(new() { PermitLimit = ToPermits(capacityBytes), QueueLimit = int.MaxValue });

    public bool HasWaiters => _limiter.GetStatistics()!.CurrentQueuedCount > 0;

    public bool IsIdle => _limiter.IdleDuration is not null;

    /// <summary>Grows with every reservation.</summary>
    public long Grants => _limiter.GetStatistics()!.TotalSuccessfulLeases;

    /// <summary>Null if the bytes are not free, or others are waiting.</summary>
    public IDisposable? TryReserve(long bytes) =>
        _limiter.AttemptAcquire(PermitsFor(bytes)) is { IsAcquired: true } lease ? lease : null;

    public async Task<IDisposable> ReserveAsync(long bytes, CancellationToken cancellationToken) =>
        await _limiter.AcquireAsync(PermitsFor(bytes), cancellationToken) is { IsAcquired: true } lease
            ? lease
            : throw new ObjectDisposedException(nameof(ByteLimiter));

    public void Dispose() => _limiter.Dispose();

    private static int ToPermits(long bytes) => (int)((bytes + PermitBytes - 1) / PermitBytes);

    private int PermitsFor(long bytes) => ToPermits(Math.Min(bytes, capacityBytes));
}
