using System.Collections;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>Adjacent records without a priority, a time or a key that matters: they take no memory, and need not be looked at one by one.</summary>
/// <param name="first">The first one's offset.</param>
/// <param name="count">How many they are.</param>
internal sealed class PlainRecords(long first, int count) : IReadOnlyList<SortedRecord>
{
    /// <inheritdoc/>
    public int Count => count;

    /// <inheritdoc/>
    public SortedRecord this[int index] => new(first + index);

    /// <inheritdoc/>
    public IEnumerator<SortedRecord> GetEnumerator() => Enumerable.Range(0, count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
