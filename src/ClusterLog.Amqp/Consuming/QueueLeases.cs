using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Consuming;

/// <summary>Keeps one queue's records leased without their payloads, and settles them in batches. Thread safe.</summary>
internal sealed class QueueLeases : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Task> _settling = [];
    private readonly VirtualHost _host;
    private readonly LeaseTable _table;
    private readonly SettleSender _sender;
    private readonly LeaseKeeper _keeper;

    public QueueLeases(VirtualHost host, Queue queue)
    {
        (_host, Queue, _table, _sender) = (host, queue, new(host.Access.Time), new(host.Access, queue.Subscription));
        _keeper = new(host.Access, queue.Subscription, _table, _sender, static () => { });
    }

    public Queue Queue { get; }

    /// <summary>Completes when the latest requeue is committed. A receive waits for it, or newer messages would overtake.</summary>
    public Task Requeued { get; private set; } = Task.CompletedTask;

    /// <summary>The last settlement that was refused, for a transaction's commit.</summary>
    public ClusterLogException? Failure { get; private set; }

    public void Add(IReadOnlyList<LeasedRecord> records, TimeSpan length)
    {
        var isSooner = _table.Add([.. records.Select(HeldLease.WithoutPayload)], length);
        _table.Take(int.MaxValue);
        if (isSooner)
        {
            _keeper.Look();
        }
    }

    /// <summary>Takes over the list. A refused record is redelivered when its lease ends.</summary>
    public void Settle(IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "")
    {
        _table.Remove(records);
        if (records.Count == 0 || !_host.Exists(Queue))
        {
            return;
        }

        lock (_gate)
        {
            _settling.RemoveAll(static task => task.IsCompleted);
            _settling.Add(SendAsync(records, verb, delayMs, reason));
            Requeued = verb is SettleVerb.Release or SettleVerb.Fail ? _settling[^1] : Requeued;
        }
    }

    public Task DrainAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_settling);
        }
    }

    /// <summary>Releases what is still leased.</summary>
    public async ValueTask DisposeAsync()
    {
        Settle(_table.FindAll(LeaseState.Taken), SettleVerb.Release);
        await DrainAsync().WaitAsync(_host.Access.Options.RequestTimeout, _host.Access.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _sender.DisposeAsync();
        await _keeper.DisposeAsync();
        await DrainAsync();
    }

    private async Task SendAsync(IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "")
    {
        var call = new SettleCall(records, verb, delayMs, verb == SettleVerb.Reject ? Deaths.Rejected : reason);
        await _sender.SendAsync(call);
        if (verb == SettleVerb.Reject && call.Failure?.Code == ErrorCode.InvalidArgument)
        {
            // The queue has no dead-letter topic, so rejecting discards.
            await SendAsync(records, SettleVerb.Ack);
        }
        else
        {
            Failure = call.Failure ?? (call is { MayBeDone: false, Lost: { Count: > 0 } lost } ? new LeaseLostException(lost) : Failure);
        }
    }
}
