namespace ClusterLog.Client.Spool.Appending;

/// <summary>A growing counter that callers can wait for. Thread safe.</summary>
internal sealed class Watermark(long initial)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _changed;
    private Exception? _failure;
    private long _value = initial;

    public long Value => Volatile.Read(ref _value);

    public void Advance(long count) => Change(count, null);

    /// <summary>Fails the waits for values that have not been reached.</summary>
    public void Fail(Exception failure) => Change(0, failure);

    public async Task WaitAsync(long value, CancellationToken cancellationToken)
    {
        while (NextChangeBelow(value) is { } change)
        {
            await change.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private Task? NextChangeBelow(long value)
    {
        lock (_gate)
        {
            return _value >= value ? null
                : _failure is not null ? Task.FromException(_failure)
                : (_changed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private void Change(long count, Exception? failure)
    {
        TaskCompletionSource? changed;
        lock (_gate)
        {
            _value += count;
            _failure ??= failure;
            (changed, _changed) = (_changed, null);
        }

        changed?.SetResult();
    }
}
