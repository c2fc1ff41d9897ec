using ClusterLog.Amqp.Consuming;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Publishing;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol;

namespace ClusterLog.Amqp.Connections;

/// <summary>An open channel. Publishes and acks are pipelined; a method that could observe them first waits for their commits.</summary>
internal sealed class AmqpChannel(ConnectionState connection, int number, VirtualHost host, QueueDeclarations queues, QueueWriter writer) : IAsyncDisposable
{
    private readonly ContentAssembler _content = new(connection);
    private readonly Publisher _publisher = new(connection, number, host, writer);
    private readonly ChannelConsumers _consumers = new(connection, number, host, queues);
    private readonly TopologyMethods _topology = new(connection, number, host, queues);
    private List<Publication>? _transaction;

    /// <inheritdoc cref="Confirms.CloseReason"/>
    public AmqpException? CloseReason => _publisher.Confirms.CloseReason;

    /// <inheritdoc cref="AckTimeout.Failure"/>
    public AmqpException? TimeoutReason => _consumers.Deliveries.Timeout.Failure;

    public ValueTask HandleContentAsync(in Frame frame)
    {
        if (frame.Type != Frame.BodyType)
        {
            return PublishAfterAsync(_content.AddHeaderAsync(frame));
        }

        _content.AddBody(frame);
        return PublishIfCompleteAsync();
    }

    public Task HandleAsync(Method method, FieldReader reader)
    {
        switch (method)
        {
            case var _ when _content.IsExpectingContent:
                throw new AmqpException(ReplyCode.UnexpectedFrame, "expected content, got a method frame");
            case Method.BasicPublish:
                _content.Begin(reader);
                return Task.CompletedTask;
            case Method.BasicAck or Method.BasicNack or Method.BasicReject:
                var (tag, (first, second, _, _, _)) = (reader.LongLong(), reader.Bits());
                var (isMultiple, requeues) = method == Method.BasicReject ? (false, first) : (first, second);
                var verb = method switch
                {
                    Method.BasicAck => SettleVerb.Ack,
                    _ when !requeues => SettleVerb.Reject,
                    Method.BasicReject => SettleVerb.Fail,
                    _ => SettleVerb.Release,
                };
                lock (connection.Gate)
                {
                    _consumers.Deliveries.Settle(tag, isMultiple, verb);
                }

                return Task.CompletedTask;
            default:
                return HandleRequestAsync(method, reader);
        }
    }

    /// <summary>Any thread may call it.</summary>
    public ChannelSnapshot Describe()
    {
        lock (connection.Gate)
        {
            var (confirms, deliveries) = (_publisher.Confirms, _consumers.Deliveries);
            return new(
                number,
                confirms.IsEnabled,
                deliveries.IsTransactional,
                _consumers.Prefetch,
                Unacknowledged: connection.Options.UnackedMax - deliveries.Room,
                Unconfirmed: confirms.IsEnabled ? confirms.PendingCount : 0,
                [.. _consumers.Listed.Where(static listed => !listed.Consumer.HasEnded)]);
        }
    }

    /// <summary>Sends the acks that have been read.</summary>
    public void Flush() => _consumers.Flush();

    public Task StopConsumersAsync() => _consumers.StopAsync();

    /// <summary>Gives back messages that no client has seen. That is neither a delivery nor a failure.</summary>
    public void ReturnUnacked()
    {
        lock (connection.Gate)
        {
            _consumers.Deliveries.Settle(0, isMultiple: true, SettleVerb.Return);
            _consumers.Deliveries.Commit();
        }
    }

    /// <summary>Afterwards the channel sends no more frames.</summary>
    public async ValueTask DisposeAsync()
    {
        _content.Reset();
        ClearTransaction();
        await _publisher.Confirms.DrainAsync().WaitAsync(connection.Closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _publisher.Confirms.Close();
        await _consumers.DisposeAsync();
    }

    private async ValueTask PublishAfterAsync(ValueTask reserving)
    {
        await reserving;
        await PublishIfCompleteAsync();
    }

    private ValueTask PublishIfCompleteAsync()
    {
        if (_content.TryTake() is not { } publication)
        {
            return default;
        }

        if (_transaction is not null)
        {
            // Added first, so that closing the channel frees it if it is refused.
            var message = publication.Message;
            message.Body = publication.Large is null ? message.Body.ToArray() : message.Body;
            _transaction.Add(publication);
            connection.HoldMessage(publication.Bytes);
            _publisher.Validate(message, _consumers.ReplyQueue);
            return default;
        }

        if (publication.Large is not null)
        {
            return PublishLargeAsync(publication);
        }

        _publisher.Validate(publication.Message, _consumers.ReplyQueue);
        return _publisher.PublishAsync(publication);
    }

    private async ValueTask PublishLargeAsync(Publication publication)
    {
        try
        {
            _publisher.Validate(publication.Message, _consumers.ReplyQueue);
            await _publisher.PublishAsync(publication);
        }
        finally
        {
            Release(publication);
        }
    }

    /// <summary>Frees a large body's memory once its copies are committed and its basic.return is sent.</summary>
    private void Release(Publication publication)
    {
        if (publication.Large is { } large)
        {
            large.Complete();
            _publisher.Confirms.AfterPending(() => connection.Outbox.AfterBodies(large.Release));
        }
    }

    private async Task HandleRequestAsync(Method method, FieldReader reader)
    {
        Flush();
        await (method is Method.QueueDeclare or Method.QueuePurge or Method.QueueDelete or Method.BasicGet or Method.BasicConsume ? DrainAsync() : Task.CompletedTask);
        switch (method)
        {
            case Method.BasicConsume:
                await _consumers.ConsumeAsync(_topology.ReadQueue(ref reader), reader);
                return;
            case Method.BasicGet:
                await _consumers.GetAsync(_topology.ReadQueue(ref reader), reader.Bit());
                return;
            case Method.BasicCancel:
                var tag = reader.Text();
                await _consumers.CancelAsync(tag);
                connection.Reply(reader.Bit(), number, Method.BasicCancelOk, frames => frames.Text(tag));
                return;
            case Method.BasicQos:
                _consumers.SetPrefetch(reader);
                break;
            case Method.ChannelFlow or Method.BasicRecover or Method.BasicRecoverAsync when !reader.Bit():
                throw new AmqpException(ReplyCode.NotImplemented, method == Method.ChannelFlow ? "active=false" : "requeue=false");
            case Method.ChannelFlow:
                connection.Send(number, Method.ChannelFlowOk, static frames => frames.Bit(true));
                return;
            case Method.AccessRequest:
                // AMQP 0-9-1 dropped this method, but older client libraries still send it. The ticket means nothing.
                connection.Send(number, Method.AccessRequestOk, static frames => frames.Short(1));
                return;
            case Method.BasicRecover or Method.BasicRecoverAsync:
                Update(static deliveries => deliveries.Recover(SettleVerb.Release));
                break;
            case Method.ConfirmSelect:
                _publisher.Confirms.IsEnabled = _transaction is null ? true : throw AmqpException.Precondition("cannot switch from tx to confirm mode");
                break;
            case Method.TxSelect:
                _transaction ??= _publisher.Confirms.IsEnabled ? throw AmqpException.Precondition("cannot switch from confirm to tx mode") : [];
                Update(static deliveries => deliveries.IsTransactional = true);

                // A message that a full queue dropped earlier is not part of the first commit.
                await DrainAsync();
                _publisher.Confirms.Failure = null;
                break;
            case Method.TxCommit or Method.TxRollback when _transaction is null:
                throw AmqpException.Precondition("channel is not transactional");
            case Method.TxCommit:
                await CommitAsync();
                break;
            case Method.TxRollback:
                ClearTransaction();
                Update(static deliveries => deliveries.Rollback());
                break;
            default:
                await _topology.HandleAsync(method, reader);
                return;
        }

        connection.Reply(method == Method.BasicRecoverAsync || (method == Method.ConfirmSelect && reader.Bit()), number, method + 1);
    }

    /// <summary>Publishes before it acknowledges, so a failure in between duplicates messages and loses none.</summary>
    private async Task CommitAsync()
    {
        if (_transaction!.Count > 1)
        {
            await _publisher.AuthorizeAllAsync(_transaction);
        }

        foreach (var publication in _transaction)
        {
            await _publisher.PublishAsync(publication, isTransactional: true);
        }

        ClearTransaction();
        await DrainAsync();
        if (_publisher.Confirms.Failure is null)
        {
            Update(static deliveries => deliveries.Commit());
            await DrainAsync();
        }

        if ((_publisher.Confirms.Failure ?? _consumers.SettleFailure) is { } failure)
        {
            throw AmqpException.Precondition($"partial tx completion: {failure.Message}");
        }
    }

    private void ClearTransaction()
    {
        connection.HoldMessage(-_transaction?.Sum(static publication => publication.Bytes) ?? 0);
        _transaction?.ForEach(Release);
        _transaction?.Clear();
    }

    /// <summary>Publishes have their own timeout, and wait without one while the connection is blocked.</summary>
    private async Task DrainAsync()
    {
        var settling = _consumers.DrainAsync();
        await _publisher.Confirms.DrainAsync().WaitAsync(connection.Closing);
        await settling.WaitAsync(2 * host.Client.Options.RequestTimeout, connection.Time, connection.Closing);
    }

    private void Update(Action<Deliveries> update)
    {
        lock (connection.Gate)
        {
            update(_consumers.Deliveries);
        }
    }
}
