using ClusterLog.Broker.State.Metadata;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;

namespace ClusterLog.Simulation.Growth;

/// <summary>What the producer has stored, and what each reader has processed.</summary>
internal sealed class GrowthHistory
{
    public const string Group = "ordered";
    public const string Worker = "the worker";

    private readonly List<Stored> _stored = [];
    private readonly HashSet<(string Reader, int Partition, long Offset)> _processed = [];
    private readonly Dictionary<int, ParentSplit> _splits = [];
    private readonly Dictionary<int, Stored> _originals = [];
    private TopicSplits? _seen;
    private string? _heldKey;

    /// <summary>A stored record that a reader should have and lacks, in words; null if there is none.</summary>
    /// <param name="dueBy">The worker need not have the records that are due later, nor the key that is held.</param>
    public string? FindUnprocessed(long dueBy) => (
        from reader in new[] { Group, Worker }
        from record in _stored
        where reader != Worker || (record.Key != _heldKey && record.NotBefore <= dueBy)
        where !_processed.Contains((reader, record.Partition, record.Offset))
        select $"{reader} has not processed {record}").FirstOrDefault();

    /// <summary>Takes the split offsets that any broker has applied. They never change.</summary>
    public void Follow(TopicSplits? splits)
    {
        if (splits is null || ReferenceEquals(splits, _seen))
        {
            return;
        }

        _seen = splits;
        for (var child = 0; child < splits.Last.To; child++)
        {
            if (splits.ParentOf(child) is { IsPending: false } split && !_splits.TryAdd(child, split))
            {
                Require(_splits[child] == split, $"partition {child} has two splits: {_splits[child]} and {split}");
            }
        }
    }

    public void OnStored(int id, string key, int partition, long offset, long notBefore = 0)
    {
        Require(partition == 0 || _splits.ContainsKey(partition), $"partition {partition} opened before its split");
        var stored = new Stored(key, partition, offset, notBefore);
        if (!_originals.TryAdd(id, stored) && _originals[id] != stored)
        {
            TransactionHistory.Require(
                IsLate(_originals[id], partition), Invariant.IdsSurviveGrowth, $"{stored} repeats {_originals[id]}");
        }

        _stored.Add(stored);
    }

    /// <summary>The offset behind the last record that is known to be stored.</summary>
    public long EndOf(int partition) =>
        _stored.Where(one => one.Partition == partition).Select(one => one.Offset + 1).DefaultIfEmpty().Max();

    /// <summary>A reader has been given a record, and is about to process it.</summary>
    /// <param name="dueBy">It may overtake the records that are due later.</param>
    public void OnDelivered(string reader, string key, int partition, long offset, long dueBy = long.MaxValue)
    {
        for (var child = partition; _splits.TryGetValue(child, out var split); child = split.Parent)
        {
            var earlier = _stored.Find(one => one.Key == key
                && one.Partition == split.Parent
                && one.Offset < split.Offset
                && one.NotBefore <= dueBy
                && !_processed.Contains((reader, one.Partition, one.Offset)));
            Require(earlier is null, $"{reader} got offset {offset} of partition {partition} before {earlier}");
        }
    }

    public void OnProcessed(string reader, int partition, long offset) => _processed.Add((reader, partition, offset));

    public void OnHeldForGood(string key) => _heldKey = key;

    /// <summary>Whether the record reached an ancestor of the partition behind the split.</summary>
    private bool IsLate(Stored record, int partition) => _splits.TryGetValue(partition, out var split)
        && (split.Parent == record.Partition ? record.Offset >= split.Offset : IsLate(record, split.Parent));

    private static void Require(bool holds, string problem) =>
        TransactionHistory.Require(holds, Invariant.KeyOrderSurvivesGrowth, problem);

    private sealed record Stored(string Key, int Partition, long Offset, long NotBefore);
}
