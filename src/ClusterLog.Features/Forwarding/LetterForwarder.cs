using System.Collections.Concurrent;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// Empties the buffers that this broker leads into their dead-letter exchanges, at least once: a letter leaves its
/// buffer after all its copies are committed. It waits for <see cref="FeatureLevel.QueueModel"/>, because older
/// gateways cannot translate a <see cref="LetterTrail"/>. Until then gateways forward letters, so it leaves leased
/// ones alone. Thread safe.
/// </summary>
internal sealed class LetterForwarder : IAsyncDisposable
{
    private const int PageBytes = LetterWriter.BatchBytesMax;

    private readonly ConcurrentDictionary<LogIndex, Buffer> _buffers = [];
    private readonly QueueLoops _loops;

    public LetterForwarder(TimeProvider time) => (Time, _loops) = (time, new QueueLoops(RunAsync, time));

    public required Func<MetadataSnapshot> Metadata { get; init; }

    /// <summary>Waits until the local metadata is current; false if that cannot be confirmed.</summary>
    public required Func<Task<bool>> SyncMetadata { get; init; }

    public required Func<LetterForwarding> NewForwarding { get; init; }

    /// <summary>Creates one of the <see cref="RouteTopics"/>; false if it cannot be used.</summary>
    public required Func<string, CancellationToken, ValueTask<bool>> TryOpen { get; init; }

    public required WaitingLetters Letters { get; init; }

    public required LeaseReader Reader { get; init; }

    public required AuthorizationOptions Authorization { get; init; }

    public required ILogger Logger { get; init; }

    private TimeProvider Time { get; }

    /// <summary>A partition that is led here may have letters to forward. To say so again does no harm.</summary>
    public void Wake(PartitionInfo partition)
    {
        var snapshot = Metadata();
        if (snapshot.FeatureLevel >= FeatureLevel.QueueModel
            && LetterQueues.IsBuffer(snapshot, partition.Topic)
            && partition.FindServed(partition.Topic) is { } buffer)
        {
            _loops.Call(partition.Group, buffer.Id);
        }
    }

    public ValueTask DisposeAsync() => _loops.DisposeAsync();

    public static List<BatchRecord> Decode(IEnumerable<ReadOnlyMemory<byte>> batches)
    {
        List<BatchRecord> records = [];
        foreach (var bytes in batches)
        {
            var opened = RecordBatchReader.TryOpen(bytes, out var batch);
            while (opened.IsValid && batch.TryRead(out var record))
            {
                records.Add(record);
            }

            if (!opened.IsValid || batch.Error is not null)
            {
                throw new InvalidDataException($"A batch of messages cannot be read: {batch.Error ?? opened.Message}");
            }
        }

        return records;
    }

    /// <summary>
    /// A policy gives its queue a new buffer. Letters that wait for a route follow it, because it may correct theirs.
    /// </summary>
    private static CatalogEntry? FindRoute(MetadataSnapshot snapshot, string buffer)
    {
        var own = snapshot.Catalog.Find(DeadLetterRoute.KeyOf(buffer));
        var queue = DeadLetterRoute.QueueOf(buffer) ?? string.Empty;
        if (DeadLetterRoute.Of(own) is not { KeepsUnroutable: true }
            || snapshot.Subscriptions.GetValueOrDefault(queue) is not { } source)
        {
            return own;
        }

        // Only a route that keeps them too: a new queue of the same name must not have them dropped.
        var current = snapshot.Catalog.Find(DeadLetterRoute.KeyOf(source.Settings.DeadLetterTopic));
        return DeadLetterRoute.Of(current) is { Exchange: not null, KeepsUnroutable: true } ? current : own;
    }

    private async Task<QueueStep> RunAsync(
        GroupId group, LogIndex id, bool isRetry, CancellationToken cancellationToken)
    {
        var snapshot = Metadata();
        if (snapshot.ByGroup.GetValueOrDefault(group) is not { Config.IsReadOnly: false } partition
            || partition.FindSubscription(id) is not { } subscription
            || FindRoute(snapshot, subscription.Name) is not { } entry
            || DeadLetterRoute.Of(entry) is not { } route
            || await Letters.TryListAsync(partition, subscription, skipsLeased: true) is not { Count: > 0 } waiting)
        {
            _buffers.TryRemove(id, out _);
            return QueueStep.None;
        }

        var buffer = _buffers.GetOrAdd(id, _ => new(partition, subscription, NewForwarding(), new(Time, Logger)));
        string? problem;
        try
        {
            problem = await ProcessAsync(buffer, waiting, entry, route, cancellationToken);
        }
        catch (Exception error)
            when (error is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // Whatever it was, the letters stay and are tried again.
            problem = error.Message;
        }

        // One failure is usually an election.
        if (problem is not null && isRetry)
        {
            buffer.Warning.Report(route, problem);
        }

        return problem is null ? QueueStep.Done : QueueStep.Failed;
    }

    /// <summary>One pass over the waiting letters. Returns why some stay, or null.</summary>
    private async Task<string?> ProcessAsync(
        Buffer buffer,
        List<(long First, long End)> waiting,
        CatalogEntry entry,
        DeadLetterRoute route,
        CancellationToken cancellationToken)
    {
        // With outdated bindings, a letter would miss a queue or be dropped as unroutable.
        if (!await SyncMetadata().WaitAsync(cancellationToken))
        {
            return "This broker cannot reach the controller.";
        }

        var stopsAtDelay = await TryOpenDelaysAsync(route, cancellationToken);
        var router = new LetterRouter(Metadata(), entry, Authorization.Mode) { StopsAtDelay = stopsAtDelay };
        if (!router.MayUseBuffer(AclOperation.Read))
        {
            return $"User '{entry.Writer}', who declared the queue, may not read '{entry.Key.Resource}'.";
        }

        buffer.Forwarding.BeginPass();
        var (isHeld, removal) = (false, Task.FromResult(true));
        try
        {
            for (var offset = 0L; waiting.Find(range => range.End > offset) is { End: > 0 } next;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                (offset, var done) = await ForwardPageAsync(
                    buffer, Math.Max(offset, next.First), waiting, route, router, cancellationToken);

                // A page is removed while the next one is forwarded.
                isHeld |= !await removal;
                removal = TryRemoveAsync(buffer, done);
            }
        }
        finally
        {
            // Also after a failure, or the next pass would forward that page again.
            isHeld |= !await removal;
        }

        return buffer.Forwarding.Refusal
            ?? (isHeld ? $"A consumer holds dead letters of '{entry.Key.Resource}'." : null);
    }

    /// <returns>Where the page ends, and which of its letters are in all of their queues.</returns>
    private async Task<(long End, List<(long First, long End)> Done)> ForwardPageAsync(
        Buffer buffer,
        long offset,
        List<(long First, long End)> waiting,
        DeadLetterRoute route,
        LetterRouter router,
        CancellationToken cancellationToken)
    {
        using var memory = Reader.NewBuffers();
        var (start, entries) = await Reader.ReadFromAsync(buffer.Partition, offset, PageBytes, memory);
        var end = entries.Count > 0 ? entries[^1].NextOffset : start;
        if (end <= offset)
        {
            throw new InvalidDataException($"Offset {offset} of {buffer.Partition} cannot be read.");
        }

        var page = OffsetRanges.Intersect([(offset, end)], waiting).ToList();
        var batches = entries.Where(static one => one.Kind == EntryKind.Data).Select(static one => one.Payload);
        var records = Decode(batches)
            .Where(one => page.Exists(range => range.First <= one.Offset && one.Offset < range.End));
        var kept = await buffer.Forwarding.ForwardAsync(records, route, router, cancellationToken);
        return (end, [.. OffsetRanges.Except(page, kept.Select(static one => (one, one + 1)))]);
    }

    /// <summary>False if a consumer holds some of the letters.</summary>
    private async Task<bool> TryRemoveAsync(Buffer buffer, List<(long First, long End)> done) =>
        await Letters.DiscardAsync(buffer.Partition, buffer.Subscription, done)
            >= done.Sum(static range => range.End - range.First);

    private async Task<bool> TryOpenDelaysAsync(DeadLetterRoute route, CancellationToken cancellationToken)
    {
        var router = new ExchangeRouter();
        router.Reach(ExchangeTable.Of(Metadata().Catalog), route.VirtualHost, route.Exchange ?? string.Empty);
        foreach (var exchange in router.Delaying)
        {
            if (!await TryOpen(RouteTopics.DelayedOf(QueueNames.Of(exchange, route.VirtualHost)), cancellationToken))
            {
                return false;
            }
        }

        return router.Delaying.Count > 0;
    }

    private sealed record Buffer(
        PartitionInfo Partition, SubscriptionInfo Subscription, LetterForwarding Forwarding, LetterWarning Warning);
}
