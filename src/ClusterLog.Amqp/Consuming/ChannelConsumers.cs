using ClusterLog.Amqp.Topology;
using ClusterLog.Amqp.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Consuming;

/// <summary>A channel's consumers, and basic.get. One call at a time.</summary>
internal sealed class ChannelConsumers(ConnectionState connection, int channel, VirtualHost host, QueueDeclarations queues) : IAsyncDisposable
{
    /// <summary>What a queue's lease table and its two loops take, about.</summary>
    private const int SourceBytes = 4096;

    private readonly Dictionary<string, Consumer> _consumers = [];
    private readonly Dictionary<long, QueueLeases> _sources = [];
    private int _prefetch;

    public Deliveries Deliveries { get; } = new(connection, channel);

    /// <summary>The temporary queue behind direct reply-to, while it is consumed.</summary>
    public string? ReplyQueue { get; private set; }

    public ClusterLogException? SettleFailure => _sources.Values.Select(static source => source.Failure).FirstOrDefault(static failure => failure is not null);

    public void SetPrefetch(FieldReader reader)
    {
        var (bytes, count, isShared) = (reader.Long(), reader.Short(), reader.Bit());
        if (bytes != 0)
        {
            throw new AmqpException(ReplyCode.NotImplemented, $"prefetch_size!=0 ({(uint)bytes})");
        }

        lock (connection.Gate)
        {
            (_prefetch, Deliveries.Shared.Limit) = isShared ? (_prefetch, count) : (count, Deliveries.Shared.Limit);
            Deliveries.WakeConsumers();
        }
    }

    public async Task ConsumeAsync(string name, FieldReader reader)
    {
        var tag = reader.Text() is { Length: > 0 } given ? given : QueueDeclarations.NewName("amq.ctag-");
        var (noLocal, noAck, isExclusive, noWait, _) = reader.Bits();
        var arguments = new Arguments(reader.Table());
        arguments.Integer("x-priority", 0, 0);
        arguments.RejectRest();
        foreach (var ended in _consumers.Where(static pair => pair.Value.HasEnded).ToList())
        {
            await CancelAsync(ended.Key);
        }

        if (noLocal || _consumers.ContainsKey(tag) || connection.Consumers >= connection.Options.ConsumersMax)
        {
            throw noLocal ? new AmqpException(ReplyCode.NotImplemented, "no_local=true") : new(
                ReplyCode.NotAllowed, _consumers.ContainsKey(tag) ? $"attempt to reuse consumer tag '{tag}'" : $"a connection has at most {connection.Consumers} consumers");
        }

        var source = await OpenAsync(name == Queue.ReplyTo ? await DeclareReplyQueueAsync(noAck) : name);
        var attachment = await host.Admin.Queues.AttachAsync(source.Queue.Subscription, isExclusive, connection.Closing);
        var consumer = _consumers[tag] = new(connection, host, Deliveries, source, attachment, tag, noAck ? null : new(_prefetch));
        connection.CountConsumers(1);
        connection.Reply(noWait, channel, Method.BasicConsumeOk, writer => writer.Text(tag));
        consumer.Start();
    }

    /// <summary>Its unacknowledged messages stay with the channel. An unknown tag is no error.</summary>
    public async Task CancelAsync(string tag)
    {
        if (_consumers.Remove(tag, out var consumer))
        {
            connection.CountConsumers(-1);
            ReplyQueue = consumer.Leases.Queue.Name == ReplyQueue ? null : ReplyQueue;
            await consumer.StopAsync();

            // Detaching may delete the queue or activate another consumer, so settlements go first.
            await consumer.Leases.DrainAsync().WaitAsync(host.Access.Options.RequestTimeout, connection.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await consumer.DisposeAsync();
        }
    }

    public async Task GetAsync(string name, bool noAck)
    {
        var source = await OpenAsync(name);
        if (Deliveries.Room <= 0 || connection.Budget.IsFull)
        {
            throw new AmqpException(ReplyCode.ResourceError, "too many unacknowledged or unsent messages");
        }

        using var poller = new QueuePoller(host, source);
        var records = await host.Access.RetryAsync(token => poller.ReceiveAsync(1, 0, token), connection.Closing);
        var left = records.Count > 0 || source.Queue.Definition.Expires is not null ? await queues.CountAsync(source.Queue, connection.Closing) : 0;
        lock (connection.Gate)
        {
            if (records.Count == 0)
            {
                connection.Outbox.Begin(channel, Method.BasicGetEmpty).Text("").End();
            }
            else
            {
                Deliveries.Send(source, records[0], noAck ? null : new(0), consumerTag: null, left);
            }
        }
    }

    public void Flush()
    {
        lock (connection.Gate)
        {
            Deliveries.Flush();
        }
    }

    /// <summary>Completes when the settlements so far are committed.</summary>
    public Task DrainAsync()
    {
        Flush();
        return Task.WhenAll(_sources.Values.Select(static source => source.DrainAsync()));
    }

    public Task StopAsync() => Task.WhenAll(_consumers.Values.Select(static consumer => consumer.StopAsync()));

    /// <summary>Requeues the unacknowledged messages, after the consumers that would receive them have stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        lock (connection.Gate)
        {
            Deliveries.Rollback();
            Deliveries.Recover();
        }

        await Task.WhenAll(_sources.Values.ToList().Select(CloseAsync));
        await Task.WhenAll(_consumers.Keys.ToList().Select(CancelAsync));
    }

    private async Task<string> DeclareReplyQueueAsync(bool noAck)
    {
        if (!noAck || ReplyQueue is not null)
        {
            throw AmqpException.Precondition(noAck ? "reply consumer already set" : "reply consumer cannot acknowledge");
        }

        var name = QueueDeclarations.NewName(Queue.ReplyTo + ".");
        await queues.DeclareAsync(name, new(Durable: false, Exclusive: true, AutoDelete: true), connection.Closing);
        return ReplyQueue = name;
    }

    private async Task<QueueLeases> OpenAsync(string name)
    {
        var queue = queues.Get(name);
        host.Authorize("AmqpConsume", queue.Subscription, AclOperation.Read, AclResourceType.Subscription);
        await host.ResolveAsync(queue, connection.Closing);
        host.Authorize("AmqpConsume", queue.Topic, AclOperation.Read);
        if (!_sources.TryGetValue(queue.Id, out var source))
        {
            List<QueueLeases> unused;
            lock (connection.Gate)
            {
                Deliveries.Flush();
                unused = [.. _sources.Values.Except(Deliveries.Sources.Concat(_consumers.Values.Select(static consumer => consumer.Leases)))];
            }

            await Task.WhenAll(unused.Select(CloseAsync));
            connection.Charge(SourceBytes);
            _sources[queue.Id] = source = new(host, queue);
        }

        return source;
    }

    private Task CloseAsync(QueueLeases source)
    {
        connection.Charge(-SourceBytes);
        _sources.Remove(source.Queue.Id);
        return source.DisposeAsync().AsTask();
    }
}
