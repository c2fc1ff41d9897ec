using ClusterLog.Amqp.Topology;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;

namespace ClusterLog.Amqp.Consuming;

/// <summary>The receiver of one consumer, or of a channel's basic.get calls, with its queue.</summary>
/// <param name="host">The connection's virtual host.</param>
/// <param name="queue">The queue.</param>
/// <param name="session">The broker session that the leases end with; 0 for none.</param>
/// <param name="arguments">The consumer's; null for basic.get.</param>
/// <param name="watch">The consumer's; null for basic.get, which fails by itself.</param>
internal sealed class QueueSource(
    VirtualHost host, Queue queue, long session = 0, ConsumerArguments? arguments = null, LeaderWatch? watch = null)
    : IAsyncDisposable
{
    /// <summary>
    /// How long a cancel or close waits for a leader to end a poll. After that it ends in the background.
    /// </summary>
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromSeconds(2);

    /// <summary>Whether closing has waited in vain. By then the leases have ended, so nobody waits again.</summary>
    private bool _hasGivenUp;

    /// <summary>With the current definition, which a policy can change. A stream's reader keeps its own.</summary>
    public Queue Queue =>
        host.FindQueue(queue.Name) is { Definition.IsStream: false } now && now.Id == queue.Id ? now : queue;

    public Receiver Receiver { get; } = host.Client.OpenReceiver(
        queue.Subscription,
        new()
        {
            Topic = queue.Topic,
            DiscardsRejected = true,
            Exists = () => host.Exists(queue),
            Session = session,
            Priority = queue.Definition.SingleActiveConsumer ? null : arguments?.Priority,
            ReportsCredit = true,
            OnUnanswered = watch is null ? null : watch.OnUnanswered,
        });

    /// <summary>The consumer's timeout, or else the one that the queue's argument or policy sets now.</summary>
    public long? TimeoutMs => arguments?.TimeoutMs ?? (host.FindQueue(queue.Name) ?? queue).Definition.ConsumerTimeout;

    public Task StopAsync() => WaitAsync(Receiver.StopReceivingAsync(), StopWaitMax);

    /// <summary>Waits up to the request timeout for the settlements so far.</summary>
    public Task DrainAsync() =>
        _hasGivenUp ? Task.CompletedTask : WaitAsync(Receiver.DrainAsync(), host.Client.Options.RequestTimeout);

    public async ValueTask DisposeAsync()
    {
        var draining = Receiver.DrainAsync();
        await WaitAsync(draining, host.Client.Options.RequestTimeout);
        _hasGivenUp = !draining.IsCompleted;
        await Receiver.CloseAsync(StopWaitMax);
    }

    private async Task WaitAsync(Task task, TimeSpan waitMax) => await task
        .WaitAsync(waitMax, host.Client.Options.TimeProvider).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
