using System.Collections;
using System.Runtime.CompilerServices;

namespace ClusterLog.Client.Queues;

/// <summary>Leased records, by reference. An array of some hundred would be a large object, and cause full collections.</summary>
internal sealed class LeasedRecordList(List<StrongBox<LeasedRecord>> boxes) : IReadOnlyList<LeasedRecord>, IList<LeasedRecord>
{
    public int Count => boxes.Count;

    public bool IsReadOnly => true;

    public LeasedRecord this[int index]
    {
        get => boxes[index].Value;
        set => throw new NotSupportedException();
    }

    public StrongBox<LeasedRecord> BoxAt(int index) => boxes[index];

    public int IndexOf(LeasedRecord item) => boxes.FindIndex(box => box.Value.Equals(item));

    public bool Contains(LeasedRecord item) => IndexOf(item) >= 0;

    public void CopyTo(LeasedRecord[] array, int arrayIndex)
    {
        var target = array.AsSpan(arrayIndex, Count);
        for (var i = 0; i < target.Length; i++)
        {
            target[i] = this[i];
        }
    }

    public IEnumerator<LeasedRecord> GetEnumerator()
    {
        foreach (var box in boxes)
        {
            yield return box.Value;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    void ICollection<LeasedRecord>.Add(LeasedRecord item) => throw new NotSupportedException();

    void ICollection<LeasedRecord>.Clear() => throw new NotSupportedException();

    bool ICollection<LeasedRecord>.Remove(LeasedRecord item) => throw new NotSupportedException();

    void IList<LeasedRecord>.Insert(int index, LeasedRecord item) => throw new NotSupportedException();

    void IList<LeasedRecord>.RemoveAt(int index) => throw new NotSupportedException();
}
