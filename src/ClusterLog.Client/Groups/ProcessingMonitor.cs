using System.Collections.Concurrent;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Telemetry;

namespace ClusterLog.Client.Groups;

/// <summary>Reports records that a group consumer takes too long to process, by log and metric. Thread safe.</summary>
internal sealed class ProcessingMonitor(ClusterAccess access, GroupConsumerOptions options)
{
    private const int SamplesPerLimit = 10;

    private readonly ConcurrentDictionary<ProcessingSlot, Func<ClusterLogException, Task>?> _slots = new();
    private int _stalled;

    /// <summary>Adds a slot, which is watched until it is disposed.</summary>
    /// <param name="onTimeout">Called at most once, when a record exceeds the processing timeout; null if the caller enforces that.</param>
    public ProcessingSlot Add(Func<ClusterLogException, Task>? onTimeout = null)
    {
        var slot = new ProcessingSlot(this);
        _slots[slot] = onTimeout;
        return slot;
    }

    public void Remove(ProcessingSlot slot) => _slots.TryRemove(slot, out _);

    /// <summary>Samples the slots until cancelled.</summary>
    public async Task RunAsync(Action<Exception> fail, CancellationToken cancellationToken)
    {
        var limit = options.ProcessingTimeout < options.StallWarningAfter ? options.ProcessingTimeout.Value : options.StallWarningAfter;
        var interval = TimeSpan.FromMilliseconds(Math.Clamp(limit.TotalMilliseconds / SamplesPerLimit, 10, 10_000));
        try
        {
            while (true)
            {
                await Task.Delay(interval, access.Time, cancellationToken).ConfigureAwait(false);
                await SampleAsync().ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The consumer is being disposed.
        }
        catch (Exception error)
        {
            // From the application's OnLost: whoever reads gets it.
            fail(error);
        }
        finally
        {
            SetStalled(0);
        }
    }

    private async Task SampleAsync()
    {
        var stalled = 0;
        foreach (var (slot, onTimeout) in _slots)
        {
            if (slot.Sample(access.Time, options.StallWarningAfter) is not var (partition, offset, age, isWarningDue))
            {
                continue;
            }

            stalled += age >= options.StallWarningAfter ? 1 : 0;
            if (isWarningDue)
            {
                GroupsLog.Stalled(access.Logger, options.Group, partition, offset, age);
            }

            if (onTimeout is not null && age >= options.ProcessingTimeout && _slots.TryUpdate(slot, null, onTimeout))
            {
                var timeout = HandlerTimeout.Report(access, options, partition, offset);
                await onTimeout(new HandlerFailedException($"{timeout.Message} The consumer has stopped.", timeout))
                    .ConfigureAwait(false);
            }
        }

        SetStalled(stalled);
    }

    private void SetStalled(int stalled)
    {
        if (stalled != _stalled)
        {
            ClientMeter.CountStalled(options.Group, stalled - _stalled);
            _stalled = stalled;
        }
    }
}
