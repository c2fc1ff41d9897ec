using ClusterLog.Amqp.Topology;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;

namespace ClusterLog.Amqp.Consuming;

/// <summary>The receiver of one consumer, or of a channel's basic.get calls, with its queue.</summary>
internal sealed class QueueSource(VirtualHost host, Queue queue) : IAsyncDisposable
{
    /// <summary>
    /// How long a cancel or close waits for a leader to end a poll. After that it ends in the background.
    /// </summary>
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromSeconds(2);

    public Queue Queue => queue;

    public Receiver Receiver { get; } = host.Client.OpenReceiver(
        queue.Subscription,
        new() { Topic = queue.Topic, DiscardsRejected = true, Exists = () => host.Exists(queue) });

    public Task StopAsync() => WaitAsync(Receiver.StopReceivingAsync(), StopWaitMax);

    /// <summary>Waits up to the request timeout for the settlements so far.</summary>
    public Task DrainAsync() => WaitAsync(Receiver.DrainAsync(), host.Client.Options.RequestTimeout);

    public async ValueTask DisposeAsync()
    {
        await DrainAsync();
        await Receiver.CloseAsync(StopWaitMax);
    }

    private async Task WaitAsync(Task task, TimeSpan waitMax) => await task
        .WaitAsync(waitMax, host.Client.Options.TimeProvider).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
