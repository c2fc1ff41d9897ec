using System.Threading.Channels;

namespace ClusterLog.Client.Connections;

/// <summary>Wakes one waiting loop; signals that come before it waits again are one. Any thread may set it.</summary>
internal sealed class AsyncSignal
{
    private readonly Channel<bool> _channel = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    /// <summary>Whether a wait stays in its synchronization context, as code that is simulated must.</summary>
    public bool KeepsContext { get; init; }

    /// <summary>Lets the waiting loop, or the next that waits, go on.</summary>
    public void Set() => _channel.Writer.TryWrite(true);

    /// <summary>Waits for a signal and takes it. One waiter at a time.</summary>
    public async ValueTask WaitAsync(CancellationToken cancellationToken) =>
        await _channel.Reader.ReadAsync(cancellationToken).ConfigureAwait(KeepsContext);

    /// <summary>Waits for a signal and takes it, but not longer than this; the next wait may end early. One waiter at a time.</summary>
    public async ValueTask WaitAsync(TimeSpan atMost, TimeProvider time, CancellationToken cancellationToken)
    {
        // Time that has passed is one more signal: to cancel the wait would throw each time.
        using var timer = time.CreateTimer(static signal => ((AsyncSignal)signal!).Set(), this, atMost, Timeout.InfiniteTimeSpan);
        await WaitAsync(cancellationToken).ConfigureAwait(KeepsContext);
    }
}
