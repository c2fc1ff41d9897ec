using ClusterLog.Client.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Producing;

internal sealed partial class PartitionSender
{
    // Long enough that hardly a batch is sent twice for nothing, short enough to notice an upgrade of the brokers.
    private static readonly TimeSpan CompressionPause = TimeSpan.FromMinutes(1);

    private Action<Exception>? _onHandlerFault;
    private bool _isRetryImmediate;
    private long _uncompressedUntil = long.MinValue;
    private long _storageFullAt = long.MinValue;
    private bool _isStorageFull;

    /// <summary>Gives up what is older than the delivery timeout.</summary>
    public void ExpireOverdue(long now)
    {
        var openedBefore = now - _access.Time.ToTimestamps(_options.DeliveryTimeout);
        if (_storageFullAt > openedBefore)
        {
            // The timeout restarts with each such refusal.
            return;
        }

        foreach (var batch in _inFlight.ToArray())
        {
            if (batch.OpenedAt <= openedBefore && !batch.IsReported)
            {
                GiveUp(batch, Expired(batch));
            }
        }

        while (Accumulator.TakeOpenedBefore(openedBefore) is { } batch)
        {
            Report(batch, null, Expired(batch));
            Accumulator.Release(batch);
        }
    }

    /// <summary>Fails everything that has not been delivered, and takes no more.</summary>
    public void Abort(Func<bool, ClusterLogException> error)
    {
        Accumulator.End();
        FailAll(error);
    }

    private void FailAll(Func<bool, ClusterLogException> error)
    {
        foreach (var batch in _inFlight.ToArray())
        {
            GiveUp(batch, error(true));
        }

        while (Accumulator.TakeOpenedBefore(long.MaxValue) is { } batch)
        {
            Report(batch, null, error(false));
            Accumulator.Release(batch);
        }
    }

    private void Settle(ProduceExchange exchange, long now)
    {
        var batch = exchange.Batch;
        batch.IsSent = false;
        _outstanding--;
        _window.OnSettled(exchange.Error is null ? _access.Time.GetElapsedTime(batch.SentAt!.Value, now) : null);
        if (exchange.Error is not { } error)
        {
            _failures = 0;
            _staleLeader = null;
            Report(batch, exchange.Response, null);
            Remove(batch);
        }
        else if (batch.IsReported)
        {
            // Its time was up while it was under way, and whether it is stored nobody knows.
            _isSequenceBroken = _options.Idempotent;
            Remove(batch);
        }
        else if (IsWorthAnotherAttempt(batch, error))
        {
            batch.LastError = error.After(batch.LastError);
            if (IsCompressionRefused(batch, error))
            {
                StopCompressing(batch, error, now);
            }

            NoteBackpressure(error, now);
            if (error.Leader is { } leader)
            {
                // Where it is news, all go there as soon as the last of them has come back, without a pause.
                _access.Metadata.Learn(_partition, leader);
            }

            // A refusal and the sequence errors behind it need no pause, but may arrive before an error that does.
            if (!_isRecovering || (_isRetryImmediate && error.Code is not (ErrorCode.OutOfOrderSequence or ErrorCode.UnknownProducer)))
            {
                (_isRecovering, _isRetryImmediate) = (true, false);
                if (error.Code is ErrorCode.QueueFull or ErrorCode.QuotaExceeded)
                {
                    // It comes again when the leader says, which is the right one: nothing has failed.
                    Pause(error, failures: 1, now);
                }
                else
                {
                    PauseAfter(error, now);
                }
            }
        }
        else
        {
            Refuse(batch, error);
        }
    }

    private void NoteBackpressure(ClusterLogException error, long now)
    {
        if (error.Code == ErrorCode.StorageFull && _options.OnStorageFull is not null)
        {
            _storageFullAt = now;
            SetStorageFull(true);
        }

        if (error.Code == ErrorCode.QuotaExceeded)
        {
            _throttledUntil = now + _access.Time.ToTimestamps(10 * error.RetryAfter);
        }
    }

    /// <summary>Fails only the records that a refusal is about, where that is known.</summary>
    private void Refuse(ProducerBatch batch, ClusterLogException error)
    {
        // A leader reports a schema violation only for sequences that it has not stored.
        var mayBeStored = batch.LastError is { IsOutcomeUnknown: true }
            && !(error.Code == ErrorCode.SchemaViolation && _options.Idempotent);
        if (mayBeStored || RecordRule.Of(error) is not { } rule)
        {
            GiveUp(batch, error.After(batch.LastError));
            return;
        }

        _isRetryImmediate |= !_isRecovering;
        _isRecovering = true;
        if (_inFlight[0] != batch)
        {
            // It is refused again once the batches before it are settled.
            return;
        }

        // Its sequences were never stored, so no later batch in flight was either.
        (_mustReseal, _isSequenceBroken) = (true, _options.Idempotent);
        var errors = rule.ListErrors(batch.Count);
        if (batch.TryRemove(rule) is not { } refused)
        {
            batch.RecordErrors = errors;
            GiveUp(batch, error);
            return;
        }

        var message = $"{refused.Count} of {refused.Count + batch.Count} records in a batch were rejected; "
            + $"the others will be resent. {error.Message}";
        refused.RecordErrors = errors;
        Report(refused, null, errors is [var first, ..] ? first : new ClusterLogException(error.Code, message, error));
        refused.Release();
    }

    private bool IsWorthAnotherAttempt(ProducerBatch batch, ClusterLogException error) => error.Code switch
    {
        // A batch before it is still to be stored, so the leader was right, and will take it when that one is.
        ErrorCode.OutOfOrderSequence or ErrorCode.UnknownProducer => _inFlight[0] != batch || _mustReseal,

        // Its records are partitioned again once the batches before it are settled.
        ErrorCode.StalePartitionCount => true,

        // Bytes that were damaged on their way arrive whole with another attempt; bytes that were damaged here never do.
        ErrorCode.CorruptBatch => batch.IsIntact,
        _ when IsCompressionRefused(batch, error) => true,

        // A broker may not have heard of a new topic yet.
        ErrorCode.UnknownTopic or ErrorCode.UnknownPartition => _failures < UnknownTopicFailuresMax,
        var code when _options.ReportsAtOnce?.Invoke(code) == true => batch.LastError is { IsOutcomeUnknown: true },
        _ => error.IsTransient,
    };

    // Brokers that know of no compression say that the batch breaks a rule.
    private static bool IsCompressionRefused(ProducerBatch batch, ClusterLogException error) =>
        batch.IsCompressed && error.Code is ErrorCode.UnsupportedCompression or ErrorCode.InvalidBatch;

    private void StopCompressing(ProducerBatch batch, ClusterLogException error, long now)
    {
        batch.Decompress();
        if (Accumulator.Compression != CompressionType.None)
        {
            Accumulator.Compression = CompressionType.None;
            _uncompressedUntil = now + _access.Time.ToTimestamps(CompressionPause);
            ProducingLog.CompressionRefused(_access.Logger, _partition, CompressionPause, error.Message);
        }
    }

    private void GiveUp(ProducerBatch batch, ClusterLogException error)
    {
        Report(batch, null, error);
        _isSequenceBroken = _options.Idempotent;
        if (!batch.IsSent)
        {
            Remove(batch);
        }
    }

    private void SetStorageFull(bool isFull)
    {
        if (_isStorageFull != isFull)
        {
            _isStorageFull = isFull;
            _loop.Writes.Flush();
            _options.OnStorageFull!(isFull);
        }
    }

    private void Remove(ProducerBatch batch)
    {
        _inFlight.Remove(batch);
        Accumulator.Release(batch);
    }

    private void Report(ProducerBatch batch, ProduceResponse? answer, ClusterLogException? error)
    {
        if (batch.IsReported)
        {
            return;
        }

        _loop.Writes.Flush();
        SetStorageFull(false);
        var sendTime = batch.SentAt is { } sentAt ? _access.Time.GetElapsedTime(sentAt) : default(TimeSpan?);
        _counters.CountRecords(_partition.Topic, batch.Count, sendTime, error?.Code);
        if (error is not null && _identities.Transaction is { } transaction)
        {
            // Nothing is sent after this, so sequences never restart within a transaction.
            transaction.Fail(error);
        }
        else if (error is not null && batch.CountUnheard() is > 0 and var unheard)
        {
            // Before the batch counts as settled, so that whoever flushes finds it.
            _unheard.Add(_partition, unheard, error);
        }

        batch.Report(_partition, answer, error, _onHandlerFault ??= fault => ProducingLog.HandlerFailed(_access.Logger, fault, _partition));
    }

    private ClusterLogException Expired(ProducerBatch batch)
    {
        var records = $"{HumanFormat.Count(batch.Count, "record")} for {_partition}";
        var limit = HumanFormat.ExactDuration(_options.DeliveryTimeout);
        if (batch is { IsSent: false, LastError: { IsOutcomeUnknown: false } full }
            && full.Code is ErrorCode.QueueFull or ErrorCode.QuotaExceeded or ErrorCode.TooManyRequests)
        {
            return new ClusterLogException(
                full.Code,
                $"A batch of {records} was still rejected after {limit}, and is not stored: {full.Message}",
                full);
        }

        var wasSent = batch.Attempts > 0;
        var last = batch.LastError ?? _lastError;
        var message = $"A batch of {records} was not delivered within {limit}: "
            + (wasSent ? "it was sent, and may or may not be stored." : "it was not sent, so it is not stored.")
            + (Leader is { } leader ? $" Last known leader: broker {leader.BrokerId} at {leader.Address}." : "")
            + (last is null ? string.Empty : $" Last error: {last.Message}");
        return new ClusterLogException(ErrorCode.RequestTimedOut, message, last) { IsOutcomeUnknown = wasSent };
    }

    private ClusterLogException TransactionFailed(bool wasSent)
    {
        var failure = _identities.Transaction!.Failure!;
        var message = $"The transaction cannot commit. {failure.Message}";
        return new(failure.Code, message, failure) { IsOutcomeUnknown = false };
    }

    private ClusterLogException TopicRecreated(bool wasSent) => new(
        ErrorCode.TopicRecreated,
        $"Records for {_partition} were not delivered: the topic was deleted and created again. "
        + "Later records go to the new topic.")
    {
        IsOutcomeUnknown = wasSent,
    };
}
