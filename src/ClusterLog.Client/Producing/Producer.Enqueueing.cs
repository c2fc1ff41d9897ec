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

        var binding = topic?.GetBinding();
        var queue = topic is null ? WaitingRecords.Unassigned : Put(topic, WaitingRecords.Unassigned, record, headers, bytesMax, handler);
        return queue is null
            ? ValueTask.CompletedTask
            : new ValueTask(_waiting.AddAsync(queue.Value, new WaitingRecord(record, handler, cancellationToken) { RoutedFor = binding }));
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

    /// <summary>Returns null if the record is in the buffer, else the queue of <see cref="WaitingRecords"/> in which it has to wait.</summary>
    /// <param name="assigned">The partition in whose queue the record is first, or <see cref="WaitingRecords.Unassigned"/>.</param>
    private int? Put(
        TopicProducer topic, int assigned, in ProducerRecord record, ReadOnlySpan<WireHeader> headers, long bytesMax, object? handler)
    {
        if (record.DeliverAfter is not null || record.ExpireAfter is not null)
        {
            // The topic is known, so a handshake has measured the skew.
            return Put(topic, assigned, record.ToBrokerTime(_access.Connections.Skew.Milliseconds), headers, bytesMax, handler);
        }

        if (record.Delivery.ExpiresAt != 0 && !_access.Connections.SupportsExpiry)
        {
            throw new ClusterLogException(ErrorCode.FeatureLevelTooLow, "The brokers are too old for records with an expiry time.");
        }

        while (true)
        {
            var (accumulator, partition, isSticky) = topic.Choose(record);
            var result = assigned == WaitingRecords.Unassigned && _waiting.Contains(record.Topic, partition)
                ? AppendResult.BufferFull
                : accumulator.TryAppend(record, headers, bytesMax, handler);
            switch (result)
            {
                case AppendResult.Appended:
                    return null;
                case AppendResult.BufferFull:
                    return isSticky || assigned != WaitingRecords.Unassigned ? assigned : partition;
                case AppendResult.Ended:
                    throw new ObjectDisposedException(nameof(Producer));
                case AppendResult.BatchClosed:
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

        if (assigned == WaitingRecords.Unassigned)
        {
            waiting.RoutedFor = topic.GetBinding();
        }
        else if (waiting.RoutedFor == topic.GetBinding())
        {
            // It keeps its partition when the topic grows: in another one it would follow later records of its key.
            record = record with { Partition = assigned };
        }

        var queue = Put(topic, assigned, record, headers, bytesMax, waiting.Handler);
        _isShortOfRoom |= queue is not null;
        return queue;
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
            found, _identities, sticky, _access.Metadata, Options.Partitioner, (partition, binding, onBatchClosed) =>
            {
                var sender = new PartitionSender(
                    _access, Options, _counters, _unheard, _identities, _budget, _loop, partition, onBatchClosed)
                {
                    Topic = binding,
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
