namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// The outstanding runs of a <see cref="RunSet"/> by key. A key has several only after a lease with
/// <see cref="LeaseRules.KeyBatches"/>, so a key with one run allocates nothing.
/// </summary>
internal sealed class KeyRuns
{
    private readonly Dictionary<ulong, QueueRun> _single = [];
    private readonly Dictionary<ulong, Batch> _batches = [];

    /// <summary>Whether any key may have several runs.</summary>
    public bool HasBatches => _batches.Count > 0;

    public bool Contains(ulong key) => _single.ContainsKey(key) || _batches.ContainsKey(key);

    /// <summary>Whether the key of a run has more than one outstanding record.</summary>
    public bool IsInBatch(QueueRun run) =>
        run.Key != 0 && (run.Count > 1 || _batches.GetValueOrDefault(run.Key)?.Runs.Count > 1);

    /// <summary>The runs of a key, by offset.</summary>
    public IEnumerable<QueueRun> Of(ulong key) =>
        _single.TryGetValue(key, out var run) ? [run] : _batches.GetValueOrDefault(key)?.Runs ?? [];

    /// <summary>
    /// The run that the key's next delivery waits for: the lease that ends last, or else the lowest offset. Null if
    /// the key is free.
    /// </summary>
    public QueueRun? FindBlocker(ulong key) => _batches.TryGetValue(key, out var batch)
        ? batch.Leased.Max ?? batch.Runs.Min
        : _single.GetValueOrDefault(key);

    public void Add(QueueRun run)
    {
        if (_single.Remove(run.Key, out var other))
        {
            (_batches[run.Key] = new Batch()).Add(other);
        }

        if (_batches.TryGetValue(run.Key, out var batch))
        {
            batch.Add(run);
        }
        else
        {
            _single.Add(run.Key, run);
        }
    }

    public void Remove(QueueRun run)
    {
        if (_single.Remove(run.Key))
        {
            return;
        }

        var batch = _batches[run.Key];
        batch.Runs.Remove(run);
        batch.Leased.Remove(run);
        if (batch.Runs.Count == 0)
        {
            _batches.Remove(run.Key);
        }
    }

    private sealed class Batch
    {
        public SortedSet<QueueRun> Runs { get; } = new(RunSet.ByOffset);

        public SortedSet<QueueRun> Leased { get; } = new(DueRuns.ByTime);

        public void Add(QueueRun run)
        {
            Runs.Add(run);
            if (run.State == RunState.Leased)
            {
                Leased.Add(run);
            }
        }
    }
}
