using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Consuming;

/// <summary>A channel's delivery tags and unacknowledged messages. Callers hold the connection's gate.</summary>
internal sealed class Deliveries(ConnectionState connection, int channel)
{
    /// <summary>What an unacknowledged message takes here and in its lease table, about.</summary>
    private const int EntryBytes = 640;

    private readonly LinkedList<Entry> _unacked = [];
    private readonly Dictionary<long, LinkedListNode<Entry>> _byTag = [];
    private readonly Dictionary<(QueueSource, SettleVerb, int DelayMs), List<LeasedRecord>> _unsent = [];
    private readonly List<Entry> _decided = [];
    private TaskCompletionSource? _credited;
    private ConsumerTurns? _turns;
    private long _lastTag;

    /// <summary>The prefetch limit that the channel's consumers share.</summary>
    public Credit Shared { get; } = new(0);

    /// <summary>Whether acks and rejections wait for <see cref="Commit"/>.</summary>
    public bool IsTransactional { get; set; }

    public int Channel => channel;

    public int Room => connection.Options.UnackedMax - _unacked.Count - _decided.Count;

    /// <summary>How many more messages the channel's consumers may get together.</summary>
    public int Left => Math.Min(Shared.Left, Room);

    public ConsumerTurns Turns => _turns ??= new(this);

    public AckTimeout Timeout => field ??= new(connection, this);

    public bool HasUnacked => _unacked.Count > 0 || _decided.Count > 0;

    /// <summary>Oldest first, with the timestamps of their deliveries.</summary>
    public IEnumerable<(QueueSource Source, long SentAt)> Unacked =>
        _unacked.Select(static entry => (entry.Source, entry.SentAt));

    /// <summary>Completes when consumers may have more credit.</summary>
    public Task Credited => (_credited ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public IEnumerable<QueueSource> Sources => _unacked.Concat(_decided).Select(static entry => entry.Source);

    /// <summary>Sends basic.deliver, or basic.get-ok without a consumer tag. Without credit, the message counts as acknowledged.</summary>
    public void Send(
        QueueSource source, in LeasedRecord leased, Credit? credit, string? consumerTag, int messagesLeft = 0)
    {
        var message = MessageRecords.ToMessage(leased.Record, source.Queue.Name);
        AddQueueHeaders(message, source.Queue.Definition, leased);
        var writer = consumerTag is null ? connection.Outbox.Begin(channel, Method.BasicGetOk) : connection.Outbox.Begin(channel, Method.BasicDeliver).Text(consumerTag);
        writer.LongLong(++_lastTag).Bit(leased.Deliveries > 1).Text(message.Exchange).Text(message.RoutingKey);
        (consumerTag is null ? writer.Long(messagesLeft) : writer).End();
        connection.WriteContent(message, channel);
        if (credit is null)
        {
            AddUnsent(source, Receiver.WithoutPayload(leased), SettleVerb.Ack);
            return;
        }

        var entry = new Entry(_lastTag, source, Receiver.WithoutPayload(leased), consumerTag is null ? null : credit)
        {
            SentAt = connection.Time.GetTimestamp(),
        };
        Timeout.Watch();
        _byTag[_lastTag] = _unacked.AddLast(entry);
        Count(entry, 1);
    }

    /// <summary>Takes effect with the next <see cref="Flush"/>. Tag 0 with <paramref name="isMultiple"/> means all.</summary>
    public void Settle(long tag, bool isMultiple, SettleVerb verb)
    {
        if (!_byTag.TryGetValue(tag, out var node) && !(isMultiple && tag == 0))
        {
            throw AmqpException.Precondition($"unknown delivery tag {(ulong)tag}");
        }

        for (node = isMultiple ? _unacked.First : node; node is not null && (tag == 0 || node.Value.Tag <= tag); node = isMultiple ? _unacked.First : null)
        {
            _unacked.Remove(node);
            _byTag.Remove(node.Value.Tag);
            node.Value.Verb = verb;
            _decided.Add(node.Value);
        }
    }

    /// <summary>Requeues all unacknowledged messages, also during a transaction.</summary>
    /// <param name="verb">Fail or Release, which only a queue with delayed retry tells apart.</param>
    public void Recover(SettleVerb verb)
    {
        var open = IsTransactional ? _decided.Count : 0;
        Settle(0, isMultiple: true, verb);
        Commit(open);
    }

    public void Flush() => Commit(IsTransactional ? _decided.Count : 0);

    /// <summary>Sends the settlements from an index on, in one batch for each queue and verb, and frees their credit.</summary>
    public void Commit(int from = 0)
    {
        for (var i = from; i < _decided.Count; i++)
        {
            var entry = _decided[i];
            var (verb, delayMs) = SettlementOf(entry);
            AddUnsent(entry.Source, entry.Leased, verb, delayMs);
            Count(entry, -1);
        }

        foreach (var ((source, verb, delayMs), records) in _unsent)
        {
            source.Receiver.Settle(records, verb, delayMs, reason: verb == SettleVerb.Reject ? Deaths.Rejected : "");
        }

        _unsent.Clear();
        if (_decided.Count > from)
        {
            _decided.RemoveRange(from, _decided.Count - from);
            WakeConsumers();
        }
    }

    /// <summary>Makes the open transaction's messages unacknowledged again.</summary>
    public void Rollback()
    {
        Flush();
        var all = _unacked.Concat(_decided).OrderBy(static entry => entry.Tag).ToList();
        _unacked.Clear();
        _decided.Clear();
        all.ForEach(entry => _byTag[entry.Tag] = _unacked.AddLast(entry));
    }

    public void WakeConsumers()
    {
        _credited?.SetResult();
        _credited = null;
    }

    private static void AddQueueHeaders(Message message, QueueDefinition queue, in LeasedRecord leased)
    {
        // A queue without a type may be a quorum queue of release 0.2.0.
        var count = queue.Type == QueueDefinition.Classic ? leased.Failures : leased.Deliveries - 1;
        if (queue.Retry is not null && leased.Deliveries > 1)
        {
            // RabbitMQ 4.3 counts returns and failures separately.
            (message.Headers ??= [])["x-acquired-count"] = Field.Of(leased.Deliveries - 1);
            count = FailuresOf(queue, leased);
        }

        if (queue.IsStream)
        {
            (message.Headers ??= [])[StreamReaders.Offset] = Field.Of(leased.Record.Offset.Value);
        }
        else if (count > 0)
        {
            (message.Headers ??= [])["x-delivery-count"] = Field.Of(count);
        }
    }

    private static (SettleVerb Verb, int DelayMs) SettlementOf(Entry entry)
    {
        var queue = entry.Source.Queue.Definition;
        if (queue.IsStream)
        {
            // A stream never delivers a message to the same consumer again, whatever the answer.
            return (SettleVerb.Ack, 0);
        }

        if (entry.Verb is not (SettleVerb.Fail or SettleVerb.Release))
        {
            return (entry.Verb, 0);
        }

        var counts = queue.CountsRequeue(entry.Leased.Deliveries);
        if (queue.Retry is not { } retry)
        {
            return (counts ? SettleVerb.Fail : SettleVerb.Release, 0);
        }

        // As in RabbitMQ 4.3, only failures count. Without a limit they count too, because the delay grows with them.
        var hasFailed = entry.Verb == SettleVerb.Fail;
        var verb = hasFailed && (counts || queue.DeliveryLimit is null) ? SettleVerb.Fail : SettleVerb.Release;
        return (verb, retry.DelayMs(hasFailed, FailuresOf(queue, entry.Leased)));
    }

    /// <summary>Under a very high delivery limit the first failures are not counted, so all requeues are.</summary>
    private static int FailuresOf(QueueDefinition queue, in LeasedRecord leased) =>
        queue.DeliveryLimit > QueueDefinition.CountedDeliveriesMax ? leased.Deliveries - 1 : leased.Failures;

    private void Count(Entry entry, int change)
    {
        connection.Charge(change * EntryBytes);
        if (entry.Credit is { } credit)
        {
            credit.Used += change;
            Shared.Used += change;
        }
    }

    private void AddUnsent(QueueSource source, in LeasedRecord leased, SettleVerb verb, int delayMs = 0)
    {
        if (!_unsent.TryGetValue((source, verb, delayMs), out var records))
        {
            _unsent[(source, verb, delayMs)] = records = [];
        }

        records.Add(leased);
    }

    private sealed record Entry(long Tag, QueueSource Source, LeasedRecord Leased, Credit? Credit)
    {
        public long SentAt { get; init; }

        public SettleVerb Verb { get; set; }
    }
}
