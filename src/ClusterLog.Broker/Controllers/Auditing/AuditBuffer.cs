using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Naming;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Auditing;

/// <summary>
/// Logs the events of one category and queues them for the topic. An event's first occurrence in a window is recorded at once,
/// and its repeats as one more event when the window ends. Thread-safe.
/// </summary>
/// <param name="dropped">Counts events that will not reach the topic.</param>
internal sealed class AuditBuffer(AuditCategory category, CoreOptions options, Action<long> dropped, TimeProvider time, ILogger logger)
{
    /// <summary>Maximum distinct events per window, which bounds the log volume that clients can cause.</summary>
    public const int WindowEventsMax = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<AuditEvent, long> _repeats = [];
    private readonly Queue<(long Timestamp, byte[] Json)> _queue = new();

    public AuditCategory Category => category;

    /// <summary>Shows queues under their given names in the log. The topic keeps the stored names.</summary>
    public NameTranslator Names { get; init; } = new(static _ => null);

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _queue.Count == 0;
            }
        }
    }

    /// <summary>Records an event without coalescing it. It is logged even if the queue is full.</summary>
    public void Add(AuditEvent entry, long count = 1)
    {
        var summary = Names.Show(entry.ToText(count));
        logger.Audited(
            summary, entry.Action, entry.Resource, entry.Principal, entry.Host, entry.Outcome, count, entry.Detail);
        if (!options.Audit.Enabled)
        {
            return;
        }

        lock (_lock)
        {
            if (_queue.Count >= options.Audit.EventsBufferedMax)
            {
                dropped(count);
                return;
            }

            var now = time.GetUtcNow();
            _queue.Enqueue((now.ToUnixTimeMilliseconds(), entry.ToJson(now, options.BrokerId, count)));
        }
    }

    /// <summary>Records an event, or counts it as a repeat.</summary>
    public void Coalesce(AuditEvent entry)
    {
        lock (_lock)
        {
            if (_repeats.TryGetValue(entry, out var repeats))
            {
                _repeats[entry] = repeats + 1;
                return;
            }

            if (_repeats.Count >= WindowEventsMax)
            {
                dropped(1);
                return;
            }

            _repeats[entry] = 0;
        }

        Add(entry);
    }

    public void EndWindow()
    {
        KeyValuePair<AuditEvent, long>[] repeated;
        lock (_lock)
        {
            repeated = _repeats.Count == 0 ? [] : [.. _repeats.Where(static pair => pair.Value > 0)];
            _repeats.Clear();
        }

        foreach (var (entry, count) in repeated)
        {
            Add(entry, count);
        }
    }

    public bool TryTake(out (long Timestamp, byte[] Json) record)
    {
        lock (_lock)
        {
            return _queue.TryDequeue(out record);
        }
    }
}
