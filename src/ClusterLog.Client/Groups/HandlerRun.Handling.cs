using ClusterLog.Client.Telemetry;

namespace ClusterLog.Client.Groups;

/// <content>One record: attempts, pauses between them, and what comes of it.</content>
internal sealed partial class HandlerRun
{
    private readonly Func<ConsumedRecord, CancellationToken, Task> _handler;
    private readonly HandlerOptions _options;
    private readonly RetryPolicy _retry;

    /// <summary>Has the record handled. Does not throw: a failure for good ends the run.</summary>
    private async Task HandleAsync(WorkItem item, ProcessingSlot slot)
    {
        var offset = item.Record.Offset.Value;
        if (item.Records is { } records)
        {
            if (item.Partition.TryStart(records, offset, _halting.IsCancellationRequested))
            {
                item.Partition.Settle(records, offset, await ProcessAsync(item, slot).ConfigureAwait(false));
            }

            return;
        }

        var isProcessed = false;
        if (!_halting.IsCancellationRequested && item.Partition.TryStartRedriven())
        {
            isProcessed = await ProcessAsync(item, slot).ConfigureAwait(false);
            item.Partition.EndRedriven();
        }

        item.Outcome!.SetResult(isProcessed);
    }

    /// <returns>Whether the record was processed.</returns>
    private async Task<bool> ProcessAsync(WorkItem item, ProcessingSlot slot)
    {
        var isProcessed = false;
        slot.Begin(item.Partition, item.Record.Offset.Value);
        try
        {
            isProcessed = await TryHandleAsync(item).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (item.CancellationToken.IsCancellationRequested)
        {
            // OnFailed was cancelled. The record stays unprocessed, as after a cancelled handler.
        }
        catch (Exception error)
        {
            // The run ends with it, once everything else that has begun is done.
            Fail(error);
        }

        slot.End();
        return isProcessed;
    }

    /// <summary>False: the record is to be processed again, by whoever reads the partition next.</summary>
    private async Task<bool> TryHandleAsync(WorkItem item)
    {
        if (item.DecodingError is { } undecodable)
        {
            var malformed = new FailedRecord(item.Record, undecodable, Attempts: 0) { Group = _consumer.Group };
            await _options.OnFailed!(malformed, item.CancellationToken).ConfigureAwait(false);
            return true;
        }

        for (var attempt = 1; ; attempt++)
        {
            using var span = ClientTracing.IsOn ? ClientTracing.StartHandling(item.Record, MessagingTags.Group, _consumer.Group) : null;
            try
            {
                await ClientMeter.ProcessAsync(
                    _handler, item.Record, item.Record.Topic, _consumer.Group, subscription: null, _access.Time, item.CancellationToken)
                    .ConfigureAwait(false);
                return true;
            }
            catch (Exception) when (item.CancellationToken.IsCancellationRequested)
            {
                // Whatever it is: there was no use in going on, and the handler was told.
                return false;
            }
            catch (Exception error) when (attempt < _retry.Attempts && _retry.ShouldRetry(error))
            {
                ClientTracing.Fail(span, error);
                span?.Dispose();
                var pause = _retry.PauseAfter(attempt, _access.Backoff.NextDouble());
                GroupsLog.HandlerFailed(
                    _access.Logger, error, _consumer.Group, item.Partition.Id, item.Record.Offset.Value, attempt, pause);
                if (!await PauseAsync(pause, item).ConfigureAwait(false))
                {
                    return false;
                }
            }
            catch (Exception error)
            {
                ClientTracing.Fail(span, error);
                var failed = new FailedRecord(item.Record, error, attempt) { Group = _consumer.Group };
                if (_options.OnFailed is not { } onFailed)
                {
                    throw new HandlerFailedException(failed);
                }

                await onFailed(failed, item.CancellationToken).ConfigureAwait(false);
                return true;
            }
        }
    }

    /// <summary>Waits for the next attempt. False: somebody else is to make it.</summary>
    private async Task<bool> PauseAsync(TimeSpan pause, WorkItem item)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_halting.Token, item.Partition.Ending);
        try
        {
            await Task.Delay(pause, _access.Time, ending.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
