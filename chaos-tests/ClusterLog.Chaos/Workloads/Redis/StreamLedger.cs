using System.Globalization;

namespace ClusterLog.Chaos.Workloads.Redis;

/// <summary>
/// Checks what Redis clients see of a stream. A request takes a <see cref="Mark"/> before it is sent, so that it is
/// compared only with the replies that came before. Thread safe.
/// </summary>
internal sealed class StreamLedger
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _byId = [];
    private readonly Dictionary<string, string> _idOfBody = [];
    private readonly List<string> _violations = [];
    private Mark _now;
    private int _claims;

    public Mark Now
    {
        get
        {
            lock (_gate)
            {
                return _now;
            }
        }
    }

    /// <param name="floor">The id that it must exceed.</param>
    /// <returns>Its id, which the next entry of the pipeline must exceed.</returns>
    public (ulong, ulong) OnAdded(string id, string body, (ulong, ulong) floor)
    {
        lock (_gate)
        {
            Find(id, body).IsAdded = true;
            var parsed = Parse(id);
            Require(parsed.CompareTo(floor) > 0, $"XADD returned {id} after {floor}");
            _now = parsed.CompareTo(_now.HighestId) > 0 ? _now with { HighestId = parsed } : _now;
            return parsed;
        }
    }

    public void OnDelivered(string id, string body, Mark sent, bool isClaim)
    {
        lock (_gate)
        {
            var entry = Find(id, body);
            Require(entry.Ack is null || entry.Ack > sent.Acks, $"{id} came again after a confirmed XACK");
            Require(isClaim || !entry.WasNew, $"XREADGROUP returned {id} twice as a new entry");
            entry.WasNew |= !isClaim;
            _claims += isClaim ? 1 : 0;
        }
    }

    public void OnProcessed(string id) => Update(id, static entry => entry.IsProcessed = true);

    public void OnAcknowledged(string id) =>
        Update(id, entry => entry.Ack ??= (_now = _now with { Acks = _now.Acks + 1 }).Acks);

    /// <param name="stored">The final read of the whole stream.</param>
    public RedisAudit Audit(IReadOnlyList<(string Id, string Body)> stored)
    {
        lock (_gate)
        {
            for (var i = 0; i < stored.Count; i++)
            {
                var (id, body) = stored[i];
                Require(Find(id, body).IsProcessed, $"{id} is stored and was never processed");
                Require(i == 0 || Parse(id).CompareTo(Parse(stored[i - 1].Id)) > 0, $"XRANGE has {id} out of order");
            }

            _violations.AddRange(_byId.Keys.Except(stored.Select(static one => one.Id))
                .Select(static id => $"{id} was acknowledged or delivered, and is not stored"));
            var acknowledged = _byId.Values.Count(static entry => entry.Ack is not null);
            return new(_byId.Values.Count(static entry => entry.IsAdded), _claims, acknowledged, [.. _violations]);
        }
    }

    private static (ulong, ulong) Parse(string id)
    {
        var parts = Array.ConvertAll(id.Split('-'), static part => ulong.Parse(part, CultureInfo.InvariantCulture));
        return (parts[0], parts[1]);
    }

    // Each body is sent once, so bodies and ids must correspond one to one.
    private Entry Find(string id, string body)
    {
        var entry = _byId.TryGetValue(id, out var known) ? known : _byId[id] = new(body);
        _idOfBody.TryAdd(body, id);
        Require(entry.Body == body, $"{id} is the id of messages {entry.Body} and {body}");
        Require(_idOfBody[body] == id, $"message {body} has the ids {_idOfBody[body]} and {id}");
        return entry;
    }

    private void Update(string id, Action<Entry> change)
    {
        lock (_gate)
        {
            change(_byId[id]);
        }
    }

    private void Require(bool holds, FormattableString violation)
    {
        if (!holds)
        {
            _violations.Add(violation.ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>The number of confirmed acks so far, and the highest id that XADD has returned.</summary>
    internal readonly record struct Mark(long Acks, (ulong, ulong) HighestId);

    private sealed class Entry(string body)
    {
        public string Body => body;

        public bool IsAdded { get; set; }

        public bool WasNew { get; set; }

        public bool IsProcessed { get; set; }

        /// <summary>The number of its first confirmed ack.</summary>
        public long? Ack { get; set; }
    }
}
