using System.Collections.Concurrent;
using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>
/// The sends and topic lookups in progress, at most one per partition. One that fails stays busy for its backoff, so
/// that the relay reads past its rows. Used by the relay's loop only.
/// </summary>
/// <param name="onEnded">Called on any thread when one has ended.</param>
internal sealed class SendPool(Producer producer, ILogger logger, Action onEnded)
{
    // The first failures are usually a leader election. With the default backoff, the rest is about once a minute.
    private const int FailuresBeforeWarning = 5;
    private const int FailuresPerWarning = 60;

    private readonly Dictionary<TopicPartition, Task<SendResult>> _running = [];
    private readonly ConcurrentDictionary<TopicPartition, int> _failures = [];
    private readonly ConcurrentDictionary<string, long> _compacted = [];

    public IReadOnlyCollection<TopicPartition> Busy => _running.Keys;

    /// <summary>By topic id, the partition count that its sends name. Only for topics whose rows follow it.</summary>
    public Dictionary<Guid, int> Counts { get; } = [];

    private ClusterAccess Access => producer.Access;

    public Task StartSend(
        TopicPartition partition, OutboxRow[] rows, Fence fence, CancellationToken cancellationToken) =>
        Track(partition, SendAsync(partition, rows, fence, cancellationToken));

    /// <summary>Keeps a whole topic busy until its sends have ended. False if it has none.</summary>
    public bool TryDrain(string topic)
    {
        Task[] sends = [.. _running.Where(send => send.Key.Topic == topic).Select(static send => send.Value)];
        if (sends.Length > 0)
        {
            _ = Track(new(topic, OutboxTable.AllPartitions), DrainAsync());
        }

        return sends.Length > 0;

        async Task<SendResult> DrainAsync()
        {
            await Task.WhenAll(sends).ConfigureAwait(false);
            return new();
        }
    }

    /// <summary>Loads a topic's metadata, and refuses its rows if the topic is unknown or denied.</summary>
    public void StartLookup(string topic, OutboxRow[] rows, CancellationToken cancellationToken)
    {
        var all = new TopicPartition(topic, OutboxTable.AllPartitions);
        _ = Track(all, LookUpAsync(all, rows, cancellationToken));
    }

    /// <summary>Takes the results of those that have ended. Their partitions are no longer busy.</summary>
    public async Task<SendResult[]> TakeEndedAsync()
    {
        var ended = _running.Where(static one => one.Value.IsCompleted).ToList();
        ended.ForEach(one => _running.Remove(one.Key));
        return await Task.WhenAll(ended.Select(static one => one.Value)).ConfigureAwait(false);
    }

    /// <summary>Waits until all have ended.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken) =>
        await ((Task)Task.WhenAll(_running.Values)).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Task<SendResult> Track(TopicPartition partition, Task<SendResult> task)
    {
        _running.Add(partition, task);
        task.ConfigureAwait(false).GetAwaiter().OnCompleted(onEnded);
        return task;
    }

    private async Task<SendResult> SendAsync(
        TopicPartition partition, OutboxRow[] rows, Fence fence, CancellationToken cancellationToken)
    {
        var send = new PartitionSend(producer, partition, fence, _compacted)
        {
            PartitionCount = Counts.GetValueOrDefault(rows[0].TopicId.GetValueOrDefault()),
        };
        try
        {
            await send.SendAsync(rows, cancellationToken).ConfigureAwait(false);
            _failures.TryRemove(partition, out _);
        }
        catch (ClusterLogException error)
        {
            send.Result.Fenced = error.Code == ErrorCode.ProducerFenced ? fence : null;
            await BackOffAsync(partition, error, cancellationToken).ConfigureAwait(false);
        }

        return send.Result;
    }

    private async Task<SendResult> LookUpAsync(
        TopicPartition all, OutboxRow[] rows, CancellationToken cancellationToken)
    {
        var result = new SendResult();
        try
        {
            await Access.Metadata.GetCurrentTopicAsync(all.Topic, cancellationToken).ConfigureAwait(false);
            _failures.TryRemove(all, out _);
        }
        catch (ClusterLogException error)
            when (error.Code is ErrorCode.UnknownTopic or ErrorCode.AccessDenied or ErrorCode.InvalidTopicName)
        {
            result.Refuse(rows, error.Code, error.Message);
        }
        catch (ClusterLogException error)
        {
            await BackOffAsync(all, error, cancellationToken).ConfigureAwait(false);
        }

        return result;
    }

    private async Task BackOffAsync(
        TopicPartition partition, ClusterLogException error, CancellationToken cancellationToken)
    {
        var failures = _failures.AddOrUpdate(partition, 1, static (_, count) => count + 1);
        if (failures % FailuresPerWarning == FailuresBeforeWarning)
        {
            OutboxLog.SendRetrying(logger, partition.Topic, error.Message);
        }

        await Access.Backoff.DelayAsync(failures, error.RetryAfter, cancellationToken).ConfigureAwait(false);
        Access.Metadata.Watch(partition.Topic);

        // If no broker answers, the next attempt fails and reports that.
        await ((Task)Access.Metadata.RefreshAsync()).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
