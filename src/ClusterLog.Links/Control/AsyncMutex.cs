using System.Threading.Channels;

namespace ClusterLog.Links.Control;

/// <summary>
/// A lock that may be held across awaits. A cancellable wait for a <see cref="SemaphoreSlim"/> would leave the
/// simulator's thread. Thread safe.
/// </summary>
internal sealed class AsyncMutex : IDisposable
{
    private readonly Channel<bool> _holder = Channel.CreateBounded<bool>(1);

    public ValueTask WaitAsync(CancellationToken cancellationToken) =>
        _holder.Writer.WriteAsync(true, cancellationToken);

    public void Release() => _holder.Reader.TryRead(out _);

    /// <summary>Cancels current and later waits.</summary>
    public void Dispose() => _holder.Writer.TryComplete(new OperationCanceledException());
}
