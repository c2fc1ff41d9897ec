using ClusterLog.Client.Records;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;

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
            if (item.Waiting is not null || item.Partition.TryStart(records, offset, _halting.IsCancellationRequested))
            {
                var isFinished = await ProcessAsync(item, slot).ConfigureAwait(false);
                if (item.Waiting is null)
                {
                    item.Partition.Settle(records, offset, isFinished);
                }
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

        for (var attempt = item.Waiting?.Attempt ?? 1; ; attempt++)
        {
            var output = item.Waiting?.Output;
            item.Waiting = null;
            using var span = ClientTracing.IsOn && output is null
                ? ClientTracing.StartHandling(item.Record, MessagingTags.Group, _consumer.Group)
                : null;
            try
            {
                if (output is null)
                {
                    var handling = CallHandlerAsync(item);
                    await handling.ConfigureAwait(false);
                    output = await HandlerOutput.OfAsync(handling).ConfigureAwait(false);
                }

                return output is null || await CommitAsync(item, output, attempt).ConfigureAwait(false);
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
                if (!await PauseAsync(item, FailureText.Printable(error), attempt).ConfigureAwait(false))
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

    private Task CallHandlerAsync(WorkItem item) => ClientMeter.ProcessAsync(
        _handler, item.Record, item.Record.Topic, _consumer.Group, null, _access.Time, item.CancellationToken);

    private async Task<bool> CommitAsync(WorkItem item, HandlerOutput output, int attempt)
    {
        // Only keyed workers finish records out of order.
        var turn = Outputs.WaitForTurnAsync(item);
        if (!turn.IsCompleted && _keyed is not null)
        {
            item.Waiting = new WaitingOutput(output, attempt, turn);
            return false;
        }

        if (!await turn.ConfigureAwait(false))
        {
            return false;
        }

        var outcome = await Outputs.CommitAsync(item, output).ConfigureAwait(false);
        if (item.Redrive is { } redrive)
        {
            return redrive.IsSettled;
        }

        if (outcome != TransactionOutcome.Committed && !item.CancellationToken.IsCancellationRequested)
        {
            // Later records must not start. The host joins the group again, and so learns how far it has come.
            var message = $"The transaction for offset {item.Record.Offset} of {item.Partition.Id} ended as {outcome}.";
            Fail(new ClusterLogException(ErrorCode.TransactionNotOpen, message) { IsTransient = true });
        }

        return outcome == TransactionOutcome.Committed;
    }

    /// <summary>Waits for the next attempt. False: somebody else is to make it.</summary>
    private async Task<bool> PauseAsync(WorkItem item, Exception error, int attempt)
    {
        var pause = _retry.PauseAfter(attempt, _access.Backoff.NextDouble());
        GroupsLog.HandlerFailed(
            _access.Logger, error, _consumer.Group, item.Partition.Id, item.Record.Offset.Value, attempt, pause);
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
