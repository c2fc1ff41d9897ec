using System.Diagnostics;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Records;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client;

public sealed partial class Producer
{
    /// <summary>Step 1 of a record's way. The common case ends here without waiting and without allocating.</summary>
    /// <param name="handler">Who hears of the delivery, see <see cref="DeliveryReport.Notify"/>.</param>
    internal ValueTask AcceptAsync(in ProducerRecord record, object? handler, CancellationToken cancellationToken) =>
        ClientTracing.IsOn
            ? AcceptTracedAsync(record, handler, cancellationToken)
            : AcceptUntracedAsync(record, handler, cancellationToken);

    private ValueTask AcceptTracedAsync(ProducerRecord record, object? handler, CancellationToken cancellationToken)
    {
        // The span ends on another thread; the caller's own stays the current one.
        var current = Activity.Current;
        var activity = ClientTracing.StartSend(record.Topic);
        Activity.Current = current;
        record = record with { Headers = TraceHeaders.With(record.Headers, activity ?? current) };
        return activity is null
            ? AcceptUntracedAsync(record, handler, cancellationToken)
            : AcceptAsync(new SendSpan(activity, handler));

        async ValueTask AcceptAsync(SendSpan span)
        {
            try
            {
                await AcceptUntracedAsync(record, (Action<DeliveryReport>)span.OnDelivery, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (Exception error)
            {
                span.Fail(error);
                throw;
            }
        }
    }

    private ValueTask AcceptUntracedAsync(in ProducerRecord record, object? handler, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(record.Topic, nameof(record));
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        cancellationToken.ThrowIfCancellationRequested();

        // A delay counts from now, however long the record waits for room.
        return record.DeliverAfter is null && record.ExpireAfter is null
            ? AcceptScheduledAsync(record, handler, cancellationToken)
            : AcceptScheduledAsync(Schedule(record), handler, cancellationToken);
    }

    private ProducerRecord Schedule(in ProducerRecord record) => _access.Options.DeadlineRefusal?.Invoke() is { } reason
        ? throw new ClusterLogException(ErrorCode.LeaderNotAvailable, reason)
        : record.Schedule(_access.Time.GetUtcNow());

    private ValueTask AcceptScheduledAsync(in ProducerRecord record, object? handler, CancellationToken cancellationToken)
    {
        if (Options.WriteKeyHashes && record is { Key: { } key, Delivery.KeyHash: 0 })
        {
            return AcceptScheduledAsync(record with { Delivery = record.Delivery.WithHashOf(key.Span) }, handler, cancellationToken);
        }

        var headers = record.Headers is null ? [] : RecordHeaders.ToWire(record.Headers, Options.AllowDuplicateHeaders);
        var bytesMax = RecordHeaders.BytesMaxOf(record, headers);
        var topic = _waiting.Contains(record.Topic, WaitingRecords.Unassigned) ? null : FindTopic(record.Topic);
        if (!Fits(record, bytesMax, topic))
        {
            // It waits while its topic's limit is looked up.
            topic = FollowsTopicLimits ? null : throw TooLarge(record, bytesMax, Options.RecordBytesMax);
        }

        Placement? queue = null;
        if (topic is not null && TryPut(topic, ref queue, record, headers, bytesMax, handler))
        {
            return ValueTask.CompletedTask;
        }

        var waiting = new WaitingRecord(record, handler, cancellationToken) { Placement = queue };
        return new ValueTask(_waiting.AddAsync(queue?.Sender.Number ?? WaitingRecords.Unassigned, waiting));
    }

    private bool FollowsTopicLimits => Options.RecordBytesMax == ProtocolLimits.RecordBytesMax;

    private bool Fits(in ProducerRecord record, long bytesMax, TopicProducer? topic) =>
        bytesMax <= Options.RecordBytesMax
        || (FollowsTopicLimits && bytesMax <= topic?.RecordBytesMax)
        || LetterHeaders.AreOfLetter(record.Headers);

    private static ClusterLogException TooLarge(in ProducerRecord record, long bytesMax, int limit) => new(
        ErrorCode.RecordTooLarge,
        $"A record for topic '{PrintableText.Shorten(record.Topic)}' is too large: about {bytesMax} bytes "
        + $"with its key, headers and overhead. The limit is {limit} bytes.");

    private TopicProducer? FindTopic(string name)
    {
        // Most producers write to one topic, and mostly name it by the same string.
        var last = _lastTopic;
        if (last is not null && ReferenceEquals(last.Name, name))
        {
            return last;
        }

        if (_topics.TryGetValue(name, out var topic))
        {
            _lastTopic = topic;
        }

        return topic;
    }

    /// <summary>True if the record is in the buffer, and false if it has to wait.</summary>
    /// <param name="queue">The partition in whose queue the record is first or has to wait; null for none.</param>
    private bool TryPut(
        TopicProducer topic,
        ref Placement? queue,
        in ProducerRecord record,
        ReadOnlySpan<WireHeader> headers,
        long bytesMax,
        object? handler)
    {
        if (record.DeliverAfter is not null || record.ExpireAfter is not null)
        {
            // The topic is known, so a handshake has measured the skew.
            var corrected = record.ToBrokerTime(_access.Connections.Skew.Milliseconds);
            return TryPut(topic, ref queue, corrected, headers, bytesMax, handler);
        }

        if (record.Delivery.ExpiresAt != 0 && !_access.Connections.SupportsExpiry)
        {
            throw new ClusterLogException(ErrorCode.FeatureLevelTooLow, "The brokers are too old for records with an expiry time.");
        }

        while (true)
        {
            var placement = topic.Choose(record, queue);
            var mustWait = (queue is null && _waiting.Contains(record.Topic, placement.Sender.Number))
                || _waiting.HasOlderFor((queue ?? placement).Sender);
            var result = mustWait
                ? AppendResult.BufferFull
                : placement.Sender.Accumulator.TryAppend(record, headers, bytesMax, handler, placement.PartitionCount);
            switch (result)
            {
                case AppendResult.Appended:
                    return true;
                case AppendResult.BufferFull:
                    queue ??= placement.IsSticky ? null : placement;
                    return false;
                case AppendResult.Ended:
                    throw new ObjectDisposedException(nameof(Producer));
                case AppendResult.BatchClosed or AppendResult.TopicGrew:
                    break;
            }
        }
    }

    // Called for one waiting record at a time, in the order of its queue.
    private int? PutWaiting(WaitingRecord waiting, int assigned)
    {
        var record = waiting.Record;
        if ((FindTopic(record.Topic) ?? TryAddTopic(waiting)) is not { } topic)
        {
            return assigned;
        }

        var headers = RecordHeaders.ToWire(record.Headers, Options.AllowDuplicateHeaders);
        var bytesMax = RecordHeaders.BytesMaxOf(record, headers);
        if (assigned == WaitingRecords.Unassigned && !Fits(record, bytesMax, topic))
        {
            // The limit may have been raised since the last lookup.
            if (_lookups.Poll(waiting, asksBroker: true, _stopping.Token) is not { } found)
            {
                return assigned;
            }

            topic.RecordBytesMax = found.RecordBytesMax;
            if (!Fits(record, bytesMax, topic))
            {
                throw TooLarge(record, bytesMax, Math.Max(Options.RecordBytesMax, found.RecordBytesMax));
            }
        }

        var queue = waiting.Placement;
        if (TryPut(topic, ref queue, record, headers, bytesMax, waiting.Handler))
        {
            return null;
        }

        waiting.Placement = queue;
        _isShortOfRoom = true;
        return queue?.Sender.Number ?? WaitingRecords.Unassigned;
    }

    private TopicProducer? TryAddTopic(WaitingRecord waiting) =>
        _lookups.Poll(waiting, asksBroker: false, _stopping.Token) is { } found ? AddTopic(found) : null;

    private TopicProducer AddTopic(MetadataTopic found)
    {
        lock (_topics)
        {
            return FindTopic(found.Name) ?? (_topics[found.Name] = CreateTopic(found));
        }
    }

    private TopicProducer CreateTopic(MetadataTopic found)
    {
        var count = found.Partitions.Count;
        var sticky = new StickyPartition(_access.Backoff.Choose(count), _access.Time);
        var topic = new TopicProducer(
            found, _identities, sticky, _access.Metadata, Options.Partitioner,
            (owner, number, binding, ancestors, onClosed) =>
            {
                var partition = new TopicPartition(found.Name, number);
                var sender = new PartitionSender(
                    _access, Options, _counters, _unheard, _identities, _budget, _loop, partition, onClosed)
                {
                    Topic = binding,
                    Owner = owner,
                    Ancestors = ancestors,
                };
                _loop.Add(sender);
                return sender;
            });

        topic.RecordBytesMax = found.RecordBytesMax;
        return topic;
    }

    // When the buffer is full, records that linger would make those who wait for room wait for nothing.
    private void CloseOpenBatches()
    {
        if (!_isShortOfRoom)
        {
            return;
        }

        _isShortOfRoom = false;
        foreach (var topic in _topics.Values)
        {
            foreach (var sender in topic.Senders)
            {
                sender.Accumulator.CloseOpenBatch();
            }
        }
    }
}
