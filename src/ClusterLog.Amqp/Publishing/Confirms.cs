using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Client;
using ClusterLog.Gateways.Routes;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Publishing;

/// <summary>Tracks a channel's publishes until all their copies are committed, and confirms them in order. Thread safe.</summary>
internal sealed class Confirms(ConnectionState connection, int channel, QueueWriter writer)
{
    /// <summary>Without details, for a publisher that has no right to know an exchange's queues.</summary>
    private static readonly ClusterLogException RoutedViolation =
        new(ErrorCode.SchemaViolation, "no queue stored the message: it fails a bound queue's schema validation");

    private readonly Queue<PendingPublish> _pending = [];
    private PendingPublish? _last;
    private TaskCompletionSource? _drained;
    private Action? _writeAcks;
    private long _published;
    private long _committed;
    private long _confirmed;
    private bool _isClosed;

    /// <summary>Fails a mandatory message whose queues were all deleted before one stored it.</summary>
    public static ClusterLogException QueuesDeleted { get; } = new(ErrorCode.UnknownTopic, "Its queue was deleted.");

    public bool IsEnabled { get; set; }

    /// <summary>The publishes without an outcome. The caller holds the connection's gate.</summary>
    public int PendingCount => _pending.Count;

    /// <summary>The last failure, for a transaction's commit.</summary>
    public ClusterLogException? Failure { get; set; }

    /// <summary>Why the channel must close: a message was too large, or a tenant's limit or a mirror refused it.</summary>
    public AmqpException? CloseReason { get; private set; }

    /// <summary>Tracks a publish. Each of its copies is to be reported to the result.</summary>
    /// <param name="isLarge">Whether a size limit closes the channel even if the publish could be nacked.</param>
    /// <param name="isByName">Whether the publish gets a confirm or commit, yet was routed without a metadata sync.</param>
    /// <param name="exchange">Null for the default exchange.</param>
    /// <param name="refusal">Fails the publish if no queue stores it.</param>
    /// <param name="returnable">The message, if it is to be returned when it fails schema validation.</param>
    public PendingPublish Add(
        int copies,
        int bytes,
        bool isLarge,
        bool mayOverflow,
        bool isByName,
        string? exchange,
        ClusterLogException? routingError,
        ClusterLogException? refusal,
        Message? returnable)
    {
        lock (connection.Gate)
        {
            var pending = new PendingPublish(
                this, IsEnabled ? ++_published : 0, bytes, mayOverflow, copies > 0, isByName)
            {
                IsLarge = isLarge,
                Exchange = exchange,
                RoutedAt = writer.MetadataVersion,
                Copies = copies,
                Error = routingError,
                Refusal = refusal,
                Returnable = returnable,
            };
            connection.AddPublishing(bytes);
            _pending.Enqueue(_last = pending);
            Advance();
            return pending;
        }
    }

    /// <summary>Makes a publish that has no outcome yet wait for further copies.</summary>
    public void AddCopies(PendingPublish pending, int copies)
    {
        lock (connection.Gate)
        {
            pending.Copies += copies;
        }
    }

    /// <summary>Completes when every earlier publish has its outcome.</summary>
    public Task DrainAsync()
    {
        lock (connection.Gate)
        {
            return _pending.Count == 0 ? Task.CompletedTask : (_drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Runs an action under the gate when every earlier publish has its outcome.</summary>
    public void AfterPending(Action action)
    {
        lock (connection.Gate)
        {
            if (_pending.Count > 0)
            {
                _last!.OnDone += action;
            }
            else
            {
                action();
            }
        }
    }

    /// <summary>
    /// Leaves the latest publish and any later ones without a confirm. Earlier ones still get theirs.
    /// </summary>
    public void CloseAtLast()
    {
        lock (connection.Gate)
        {
            _last!.IsAbandoned = true;
        }
    }

    /// <summary>Sends the confirms that are due, and no later ones.</summary>
    public void Close()
    {
        lock (connection.Gate)
        {
            WriteAcks();
            _isClosed = true;
        }
    }

    public void OnDelivery(PendingPublish pending, in DeliveryReport report)
    {
        var isGone = writer.IsQueueGone(report);
        if (isGone && pending.IsByName)
        {
            _ = RecheckAsync(pending, report);
        }
        else if (report.Error is not null && pending.Exchange is not null)
        {
            if (!isGone && report.Error.Code is ErrorCode.UnknownTopic or ErrorCode.TopicRecreated)
            {
                _ = RecheckRoutedAsync(pending, report);
            }
            else
            {
                EndRoutedCopy(pending, report, isGone);
            }
        }
        else
        {
            EndCopy(pending, isGone ? null : report.Error, isStored: report.Error is null);
        }
    }

    private async Task RecheckAsync(PendingPublish pending, DeliveryReport report) =>
        EndCopy(pending, await writer.IsQueueStillGoneAsync(report) ? null : report.Error);

    private async Task RecheckRoutedAsync(PendingPublish pending, DeliveryReport report) =>
        EndRoutedCopy(pending, report, await writer.WasQueueDeletedAsync(report, pending.RoutedAt));

    /// <summary>
    /// As in RabbitMQ, a full queue gets the publish nacked. A queue that is being restored, or whose settings refuse
    /// the message, does that only if no other queue stores it, so that one subscriber cannot fail the others. The same
    /// holds for a queue whose tenant is full, unless the exchange is that tenant's too.
    /// </summary>
    private void EndRoutedCopy(PendingPublish pending, in DeliveryReport report, bool isGone)
    {
        var reason = isGone ? DropReason.Missing : CopyRefusals.ReasonOf(report.Error!.Code);
        writer.ReportDropped(pending.Exchange!, report.Topic, reason);
        lock (connection.Gate)
        {
            var earlier = pending.Refusal == QueuesDeleted ? null : pending.Refusal;
            pending.Refusal = reason switch
            {
                DropReason.Restoring or DropReason.TenantLimit => report.Error,
                DropReason.SchemaViolation when writer.Access.HasUsedGrant => earlier ?? RoutedViolation,
                DropReason.SchemaViolation or DropReason.TooLarge or DropReason.Rejected => earlier ?? report.Error,
                _ => pending.Refusal,
            };
        }

        var fails = reason is DropReason.Full or DropReason.Failed
            || (reason == DropReason.TenantLimit && writer.SharesTenant(pending.Exchange!, report.Topic));
        EndCopy(pending, fails ? report.Error : null);
    }

    public void EndCopy(PendingPublish pending, ClusterLogException? error, bool isStored = false)
    {
        lock (connection.Gate)
        {
            pending.Error ??= error;
            pending.IsStored |= isStored;
            pending.Copies--;
            Advance();
        }
    }

    private void Advance()
    {
        while (_pending.TryPeek(out var first) && first.Copies <= 0)
        {
            connection.AddPublishing(-_pending.Dequeue().Bytes);
            _isClosed |= first.IsAbandoned;
            if (!_isClosed)
            {
                Report(first);
            }

            first.OnDone?.Invoke();
        }

        if (_pending.Count == 0)
        {
            _drained?.SetResult();
            _drained = null;
        }
    }

    private void Report(PendingPublish done)
    {
        done.Error ??= done.IsStored ? null : done.Refusal;
        Failure = done.Error ?? Failure;
        if (done is { Error: { Code: ErrorCode.SchemaViolation } violation, Returnable: { } message })
        {
            // Closing the channel would lose the messages behind this one.
            connection.Return(channel, message, ReplyCode.PreconditionFailed, AmqpException.From(violation).ReplyText);
        }

        var isTooLarge = done.Error?.Code == ErrorCode.RecordTooLarge
            && (done.IsLarge || done is { Sequence: 0, IsDroppable: false });
        if (isTooLarge || done.Error?.Code == ErrorCode.ReadOnlyMirror)
        {
            // As in RabbitMQ, only the channel closes. A later confirm must not cover this message.
            Close();
            CloseReason ??= AmqpException.From(done.Error!);
            connection.RequestChannelClose();
        }
        else if (done is { Sequence: > 0, Error: null })
        {
            if (_committed == _confirmed)
            {
                connection.Outbox.BeforeFlush(_writeAcks ??= WriteAcks);
            }

            _committed = done.Sequence;
        }
        else if (done.Sequence > 0)
        {
            WriteAcks();
            connection.Outbox.Begin(channel, Method.BasicNack).LongLong(_committed = _confirmed = done.Sequence).Octet(0).End();
        }
        else if (done.Error is { Code: ErrorCode.TenantLimitExceeded } refusal)
        {
            // Only the channel, because other channels may publish for other tenants.
            CloseReason ??= AmqpException.Precondition($"a message was not stored: {refusal.Message}");
            connection.RequestChannelClose();
        }
        else if (done is { Error: { } error, IsDroppable: false } && CloseReason is null)
        {
            // Without confirms, only closing can report a loss.
            connection.Close(new(ReplyCode.ResourceError, $"a message was not stored: {error.Message}"));
        }
    }

    private void WriteAcks()
    {
        if (_committed > _confirmed)
        {
            connection.Outbox.Begin(channel, Method.BasicAck).LongLong(_committed).Bit(_committed > _confirmed + 1).End();
            _confirmed = _committed;
        }
    }
}
