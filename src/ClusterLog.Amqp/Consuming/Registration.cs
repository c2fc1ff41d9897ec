using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Consuming;

/// <summary>
/// A consumer's attachment to its queue. The single active consumer is always the one with the oldest attachment, so
/// brokers never disagree about it. To let a higher priority take over, it moves to the back of the line.
/// </summary>
internal sealed class Registration : IAsyncDisposable
{
    private readonly CancellationTokenSource _lost = new();
    private readonly VirtualHost _host;
    private readonly Queue _queue;
    private readonly Func<CancellationToken, Task<QueueAttachment>> _attach;
    private QueueAttachment _attachment;

    private Registration(
        VirtualHost host, Queue queue, Func<CancellationToken, Task<QueueAttachment>> attach, QueueAttachment first)
    {
        (_host, _queue, _attach, _attachment) = (host, queue, attach, first);
        first.Lost.Register(_lost.Cancel);
    }

    /// <inheritdoc cref="QueueAttachment.Lost"/>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Whether a consumer of a higher priority waits. RabbitMQ's classic queues ignore that.</summary>
    public bool IsOutranked => _queue.Definition.Type != QueueDefinition.Classic
        && ListConsumers() is [var active, ..] all
        && all.Exists(other => other.Priority > active.Priority);

    /// <summary>Also true after the queue's deletion, so that the consumer notices it.</summary>
    public bool IsOldest => !_host.Exists(_queue) || ListConsumers().FirstOrDefault()?.Id == _attachment.Id;

    public static async Task<Registration> AttachAsync(
        VirtualHost host, Queue queue, bool isExclusive, int priority, CancellationToken cancellationToken)
    {
        var session = await host.Session.JoinAsync();
        try
        {
            return new(host, queue, Attach, await Attach(cancellationToken));
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.QueueInUse)
        {
            // RabbitMQ's words, by which frameworks tell this from a missing right.
            throw new AmqpException(ReplyCode.AccessRefused, $"{host.Describe("queue", queue.Name)} in exclusive use");
        }

        Task<QueueAttachment> Attach(CancellationToken token) =>
            host.Admin.Queues.AttachInSessionAsync(queue.Subscription, isExclusive, session, priority, token);
    }

    /// <summary>Runs a single active consumer whenever it is its turn. Ends only by an exception.</summary>
    /// <param name="deliver">Delivers until it is cancelled.</param>
    /// <param name="drain">Waits until the deliveries are settled, or <see cref="IsOutranked"/> is false.</param>
    /// <param name="cancellationToken">Stops the consumer.</param>
    public async Task RunWhileActiveAsync(
        Func<CancellationToken, Task> deliver, Func<CancellationToken, Task> drain, CancellationToken cancellationToken)
    {
        while (true)
        {
            await _host.UntilAsync(() => IsOldest, cancellationToken);
            if (!IsOutranked)
            {
                await DeliverUntilReplacedAsync(deliver, cancellationToken);
            }

            await drain(cancellationToken);
            if (IsOldest && IsOutranked)
            {
                await MoveToBackAsync(cancellationToken);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _attachment.DisposeAsync();
        _lost.Dispose();
    }

    private async Task DeliverUntilReplacedAsync(
        Func<CancellationToken, Task> deliver, CancellationToken cancellationToken)
    {
        using var active = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var replaced = _host.UntilAsync(() => !IsOldest || IsOutranked, active.Token);
        var delivering = deliver(active.Token);
        var first = await Task.WhenAny(replaced, delivering);
        await active.CancelAsync();
        await Task.WhenAll(replaced, delivering).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (delivering.IsFaulted ? delivering : first);
    }

    /// <summary>Attaches before it detaches, so that an auto-delete queue stays.</summary>
    private async Task MoveToBackAsync(CancellationToken cancellationToken)
    {
        // Cancelling the request could leave an attachment without a consumer, which would block the queue.
        cancellationToken.ThrowIfCancellationRequested();
        var previous = _attachment;
        _attachment = await _attach(CancellationToken.None);
        _attachment.Lost.Register(_lost.Cancel);
        await previous.DisposeAsync();
    }

    /// <summary>Oldest first.</summary>
    private List<Attachment> ListConsumers() =>
    [
        .. _host.Broker.Catalog.List(Attachment.Kind, AclResourceType.Subscription, _queue.Subscription)
            .OrderBy(static entry => entry.Version)
            .Select(Attachment.Of)
            .Where(static one => one.Role != AttachmentRole.Owner),
    ];
}
