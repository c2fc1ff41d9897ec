namespace ClusterLog.Kafka.Connections;

/// <summary>An event that is set once. It allocates a task only if somebody waits before that. Thread safe.</summary>
internal struct LazySignal
{
    private static readonly TaskCompletionSource SetMarker = new();

    private TaskCompletionSource? _source;

    public readonly bool IsSet => Volatile.Read(in _source) == SetMarker;

    public Task WaitAsync(TaskCreationOptions options)
    {
        if (Volatile.Read(ref _source) is null)
        {
            Interlocked.CompareExchange(ref _source, new(options), null);
        }

        var source = Volatile.Read(ref _source)!;
        return source == SetMarker ? Task.CompletedTask : source.Task;
    }

    public void Set() => Interlocked.Exchange(ref _source, SetMarker)?.TrySetResult();
}
