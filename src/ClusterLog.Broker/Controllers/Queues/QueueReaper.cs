using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>On the metadata leader, ends attachments without heartbeats or session, and deletes idle queues.</summary>
internal sealed class QueueReaper(IMetadataGroup metadata, MetadataService service, CatalogPeers peers, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>After a longer gap between rounds, clients may have had no broker to talk to, so all timeouts restart.</summary>
    private const long GapMsMax = 5_000;

    /// <summary>A seal that is this old was left by a broker that died.</summary>
    private const long SealMsMax = 5_000;

    /// <summary>The rest waits for the next round.</summary>
    private const int RemovalsPerRoundMax = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private (long AtMs, CatalogEntry[] All) _seals = (0, []);
    private Rounds? _rounds;
    private long _lastTriedId = long.MinValue;
    private (long Since, long Last)? _watching;
    private (MetadataSnapshot? Source, Watched[] All) _watched = (null, []);

    /// <summary>Runs in the same rounds.</summary>
    public SnapshotReaper? Snapshots { get; init; }

    /// <summary>Runs before each removal, and postpones it by returning false.</summary>
    public Func<CatalogCommand, CancellationToken, Task<bool>> Guard { get; init; } =
        static (_, _) => Task.FromResult(true);

    public void Start() => (_rounds = new(Interval, time, RunOnceAsync, logger.ReaperFailed)).Start();

    public ValueTask DisposeAsync() => _rounds?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static IEnumerable<Watched> FindWatched(MetadataSnapshot snapshot)
    {
        var sessions = LiveSessions.Of(snapshot);
        foreach (var entry in snapshot.Catalog.List(Attachment.Kind))
        {
            var held = Attachment.Of(entry);
            var ended = (held with { Role = AttachmentRole.None }).ToEntry() with { Writer = entry.Writer };
            yield return new(
                QueueActivity.IdOf(held), held.Queue, held.TimeoutMs,
                new AttachQueueCommand(snapshot.Subscriptions[held.Queue].Id, ended))
            {
                IsAbandoned = sessions.HasEnded(held.Session),
            };
        }

        foreach (var queue in snapshot.Subscriptions.Values)
        {
            if (queue.Settings.Policy.IdleMs is { } idleMs
                && QueueRules.CanExpire(snapshot, queue)
                && !OutlivesIdleTimeout(snapshot, queue))
            {
                var removal = new DeleteQueueCommand(queue.Name, queue.Id, IfIdle: true)
                {
                    IdleAsOf = snapshot.FeatureLevel >= FeatureLevel.Letters ? (long)snapshot.Version.Value : 0,
                };
                yield return new(QueueActivity.IdOf(queue), queue.Name, idleMs, removal)
                {
                    KeptUntilMs = ExpiryRules.IdleGraceEndOf(snapshot, queue),
                };
            }
        }
    }

    // A delay queue's records become letters only when they expire, so it stays until it can be retired.
    private static bool OutlivesIdleTimeout(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        RetirementRules.WouldLoseLetters(snapshot, queue) && queue.Settings.Policy.DeadLettersDiscards is true;

    private static bool IsRestoring(MetadataSnapshot snapshot, string queue) =>
        snapshot.Topics.GetValueOrDefault(snapshot.Subscriptions[queue].Topic) is { Config.IsRestoring: true };

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        await (Snapshots?.RunOnceAsync(cancellationToken) ?? Task.CompletedTask);
        await RemoveOldSealsAsync(cancellationToken);
        if (metadata.Snapshot is var snapshot && !ReferenceEquals(snapshot, _watched.Source))
        {
            RestartResumed(_watched.Source, snapshot);
            _watched = (snapshot, [.. FindWatched(snapshot).Where(one => !IsRestoring(snapshot, one.Queue))]);
            peers.Activity.Retain([.. _watched.All.Select(static one => one.Id)]);
        }

        if (_watched.All.Length == 0 || !metadata.IsLeader || !metadata.HasCaughtUp)
        {
            _watching = null;
            return;
        }

        await RemoveAbandonedAsync(snapshot, cancellationToken);
        var askedAt = time.GetMilliseconds();
        if (await peers.CollectAsync(cancellationToken))
        {
            var since = _watching is { } known && askedAt - known.Last <= GapMsMax ? known.Since : askedAt;
            _watching = (since, askedAt);
            var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();

            // Judged as of the question: a heartbeat may have reached a peer after its answer.
            var overdue = _watched.All.Where(one => one.KeptUntilMs <= nowMs).Where(one =>
                Math.Min(peers.Activity.AgeOf(one.Id) - (time.GetMilliseconds() - askedAt), askedAt - since) > one.TimeoutMs);
            await Task.WhenAll(TakeTurn(overdue).Select(one => RemoveAsync(one, cancellationToken)));
        }
    }

    // Each round continues where the last one ended, so that postponed removals cannot keep the others waiting.
    private List<Watched> TakeTurn(IEnumerable<Watched> overdue)
    {
        var turn = overdue.OrderBy(watched => watched.Id <= _lastTriedId)
            .ThenBy(static watched => watched.Id)
            .Take(RemovalsPerRoundMax)
            .ToList();
        if (turn.Count > 0)
        {
            _lastTriedId = turn[^1].Id;
        }

        return turn;
    }

    private async Task RemoveOldSealsAsync(CancellationToken cancellationToken)
    {
        if (!metadata.IsLeader || time.GetMilliseconds() - _seals.AtMs < SealMsMax)
        {
            return;
        }

        var earlier = _seals.All;
        _seals = (time.GetMilliseconds(), [.. metadata.Snapshot.Catalog.List(QueueSeal.Kind)]);
        foreach (var seal in _seals.All.Intersect(earlier))
        {
            var removal = QueueSeal.Remove(seal.Key.Resource, seal.Version);
            await RemoveAsync(new(0, seal.Key.Resource, SealMsMax, removal) { IsAbandoned = true }, cancellationToken);
        }
    }

    // The time that a queue was paused does not count as idle. A committed use counts even if its broker has died.
    private void RestartResumed(MetadataSnapshot? before, MetadataSnapshot after)
    {
        foreach (var queue in after.Subscriptions.Values.Where(static one => one.Settings.Policy.IdleMs is not null))
        {
            if (before?.Subscriptions.GetValueOrDefault(queue.Name) is { } was
                && (QueueRules.IsPaused(before, was) || QueueUse.IsAfter(after, was.Name, (long)before.Version.Value)))
            {
                peers.Activity.Touch(queue);
            }
        }
    }

    private async Task RemoveAbandonedAsync(MetadataSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (Array.FindAll(_watched.All, static one => one.IsAbandoned) is not { Length: > 0 } abandoned)
        {
            return;
        }

        // A leader that knows of the session's end requeues its records before it serves the next active consumer.
        await peers.SyncAsync(snapshot.Version, cancellationToken);
        foreach (var part in abandoned.Chunk(RemovalsPerRoundMax).TakeWhile(_ => metadata.IsLeader))
        {
            await Task.WhenAll(part.Select(one => RemoveAsync(one, cancellationToken)));
        }
    }

    private async Task RemoveAsync(Watched overdue, CancellationToken cancellationToken)
    {
        try
        {
            if (!await Guard(overdue.Removal, cancellationToken))
            {
                return;
            }

            await service.ProposeAsync(overdue.Removal, cancellationToken);
            if (!overdue.IsAbandoned)
            {
                var what = overdue.Removal is DeleteQueueCommand ? "idle" : "an attachment of";
                logger.Reaped(what, overdue.Queue, overdue.TimeoutMs);
            }
        }
        catch (BrokerException)
        {
            // The queue is in use again, or the next round retries.
        }
    }

    private sealed record Watched(long Id, string Queue, long TimeoutMs, CatalogCommand Removal)
    {
        /// <summary>Whether it is an attachment whose broker session has ended.</summary>
        public bool IsAbandoned { get; init; }

        /// <inheritdoc cref="ExpiryRules.IdleGraceEndOf"/>
        public long KeptUntilMs { get; init; }
    }
}
