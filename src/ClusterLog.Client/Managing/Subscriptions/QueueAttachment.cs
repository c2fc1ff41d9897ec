using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>Ownership of a temporary queue, or a consumer's registration. Sends heartbeats to any broker until it is disposed. Thread safe.</summary>
public sealed class QueueAttachment : IAsyncDisposable
{
    internal const int TimeoutMsDefault = 30_000;

    private const int HeartbeatsPerTimeout = 8;

    private readonly ClusterAccess _access;
    private readonly AttachQueueRequest _heartbeat;
    private readonly CancellationTokenSource _stopping;
    private readonly CancellationTokenSource _lost = new();
    private readonly Task _running;
    private int _disposed;

    internal QueueAttachment(ClusterAccess access, AttachQueueRequest heartbeat)
    {
        (_access, _heartbeat, Lost) = (access, heartbeat, _lost.Token);
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(access.Stopping);
        _running = RunAsync(_stopping.Token);
    }

    /// <summary>The queue's name.</summary>
    public string Queue => _heartbeat.Queue;

    /// <summary>Identifies the attachment in the catalog.</summary>
    public long Id => _heartbeat.AttachmentId;

    /// <summary>Cancelled when a heartbeat is rejected, for example because the queue was deleted.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Detaches, which may delete the queue. If no broker answers, the attachment ends by its timeout.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stopping.Dispose();
        _lost.Dispose();
        try
        {
            await SendAsync(_access, _heartbeat with { Role = AttachmentRole.None }, _access.Stopping).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or ObjectDisposedException or OperationCanceledException)
        {
            // The queue is gone, or the timeout will end the attachment.
        }
    }

    internal static Task<AttachQueueResponse> SendAsync(ClusterAccess access, AttachQueueRequest request, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(request.Queue);
        return access.RetryAsync(token => access.CallAnyOnceAsync<AttachQueueRequest, AttachQueueResponse>(request, token), cancellationToken);
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ProcessAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The attachment or its client was disposed.
        }
        catch (ClusterLogException)
        {
            await _lost.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        var interval = TimeSpan.FromMilliseconds(_heartbeat.HeartbeatTimeoutMs) / HeartbeatsPerTimeout;
        while (true)
        {
            await Task.Delay(interval, _access.Time, cancellationToken).ConfigureAwait(false);
            foreach (var broker in _access.Metadata.GetCandidates())
            {
                using var timeout = new CancellationTokenSource(interval, _access.Time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
                try
                {
                    await _access.CallAsync<AttachQueueRequest, AttachQueueResponse>(broker, _heartbeat, either.Token).ConfigureAwait(false);
                    break;
                }
                catch (Exception error) when (error is ClusterLogException { IsTransient: true } or OperationCanceledException)
                {
                    // One unresponsive broker must not use up the attachment's timeout.
                    cancellationToken.ThrowIfCancellationRequested();
                }
            }
        }
    }
}
