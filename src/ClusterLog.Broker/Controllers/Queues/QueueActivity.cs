using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>When queues with an idle timeout were last used, and attachments last renewed. Not replicated. Thread safe.</summary>
internal sealed class QueueActivity(TimeProvider time)
{
    private readonly ConcurrentDictionary<long, long> _seenAt = new();
    private readonly ConcurrentDictionary<long, long> _keptAt = new();

    /// <summary>Each known id and the milliseconds since it was seen.</summary>
    public IEnumerable<(long Id, long AgeMs)> Ages => _seenAt.Select(seen => (seen.Key, time.GetMilliseconds() - seen.Value));

    public static long IdOf(SubscriptionInfo queue) => (long)queue.Id.Value;

    public static long IdOf(Attachment attachment) => -attachment.Id;

    /// <param name="forMs">How long the use will last, such as the rest of a long poll.</param>
    public void Touch(SubscriptionInfo queue, long forMs = 0)
    {
        if (queue.Settings.Policy.IdleMs is not null)
        {
            Add(IdOf(queue), -Math.Max(0, forMs));
        }
    }

    /// <summary>
    /// Whether the controller cannot have found a queue idle: since it was created or a <see cref="QueueUse"/> was
    /// committed, this broker has seen it used without a long pause.
    /// </summary>
    public bool IsKept(SubscriptionInfo queue) =>
        _keptAt.TryGetValue(IdOf(queue), out var at) && time.GetMilliseconds() - at < queue.Settings.Policy.IdleMs / 2;

    /// <summary>Notes a use after which <see cref="IsKept"/> holds.</summary>
    public void Keep(long id, long atMs) => _keptAt[id] = atMs;

    public void Add(long id, long ageMs = 0) =>
        _seenAt.AddOrUpdate(id, static (_, at) => at, static (_, known, at) => Math.Max(known, at), time.GetMilliseconds() - ageMs);

    /// <summary>An unknown id starts to age now.</summary>
    public long AgeOf(long id) => time.GetMilliseconds() - _seenAt.GetOrAdd(id, time.GetMilliseconds());

    /// <summary>Forgets all other ids, except those still in use, which may be newer than the caller's metadata.</summary>
    public void Retain(HashSet<long> ids)
    {
        foreach (var seen in _seenAt.Where(seen => !ids.Contains(seen.Key) && seen.Value < time.GetMilliseconds()))
        {
            _seenAt.TryRemove(seen);
        }

        foreach (var kept in _keptAt.Where(kept => !ids.Contains(kept.Key)))
        {
            _keptAt.TryRemove(kept);
        }
    }
}
