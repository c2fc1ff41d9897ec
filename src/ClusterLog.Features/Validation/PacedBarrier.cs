namespace ClusterLog.Features.Validation;

/// <summary>
/// Passes the metadata barrier at most once per <see cref="Interval"/>, so that records with unknown schema ids cannot
/// flood the metadata leader. Thread safe.
/// </summary>
/// <param name="pass">Waits until the local metadata is current; false if that cannot be confirmed.</param>
internal sealed class PacedBarrier(Func<Task<bool>> pass, TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private (Task<bool> Result, long StartedAt)? _last;
    private Task<bool>? _next;

    /// <summary>True once this broker has applied all that was committed before a timestamp.</summary>
    public Task<bool> TryPassAsync(long since)
    {
        lock (_gate)
        {
            return _last is var (result, startedAt) && startedAt > since
                ? result
                : _next ??= PassNextAsync(_last?.StartedAt);
        }
    }

    private async Task<bool> PassNextAsync(long? lastStart)
    {
        var left = lastStart is { } start ? Interval - time.GetElapsedTime(start) : TimeSpan.Zero;
        var pause = left > TimeSpan.Zero ? Task.Delay(left, time) : Task.CompletedTask;
        await pause.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            (_last, _next) = ((_next!, time.GetTimestamp()), null);
        }

        return await pass();
    }
}
