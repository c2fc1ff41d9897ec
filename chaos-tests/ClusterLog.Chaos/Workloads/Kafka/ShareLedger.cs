namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>
/// Tracks the records of the share workload. It compares delivery counts instead of times, because a stalled consumer
/// can see an earlier delivery after another one has accepted a later one. Thread safe.
/// </summary>
internal sealed class ShareLedger
{
    private readonly Dictionary<string, Entry> _entries = [];
    private long _deliveries;

    public void OnProduced(string value) => Update(value, static entry => entry.IsProduced = true);

    public void OnDelivered(string value, int deliveries, bool isAccepted) => Update(value, entry =>
    {
        _deliveries++;
        entry.IsAccepted |= isAccepted;
        entry.LastDelivery = Math.Max(entry.LastDelivery, deliveries);
    });

    /// <summary>A broker has confirmed the accept of this delivery.</summary>
    public void OnConfirmed(string value, int deliveries) => Update(value, entry =>
    {
        entry.Confirmations++;
        entry.ConfirmedDelivery = deliveries;
    });

    public ShareAudit Audit()
    {
        lock (_entries)
        {
            return new(
                _entries.Values.Count(static entry => entry.IsProduced),
                _entries.Values.Count(static entry => entry.Confirmations > 0),
                _deliveries,
                [.. _entries.Where(static pair => pair.Value.IsLost).Select(static pair => pair.Key)],
                [.. _entries.Where(static pair => pair.Value.IsRepeated).Select(static pair => pair.Key)]);
        }
    }

    private void Update(string value, Action<Entry> change)
    {
        lock (_entries)
        {
            change(_entries.TryGetValue(value, out var entry) ? entry : _entries[value] = new());
        }
    }

    private sealed class Entry
    {
        public bool IsProduced { get; set; }

        public bool IsAccepted { get; set; }

        public int LastDelivery { get; set; }

        public int Confirmations { get; set; }

        public int ConfirmedDelivery { get; set; }

        public bool IsLost => IsProduced && !IsAccepted;

        public bool IsRepeated => Confirmations > 1 || (Confirmations == 1 && LastDelivery > ConfirmedDelivery);
    }
}
