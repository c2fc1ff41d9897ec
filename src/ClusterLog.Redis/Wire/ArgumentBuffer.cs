using ClusterLog.Protocol;

namespace ClusterLog.Redis.Wire;

/// <summary>Collects the words of one command. What exceeds the allowance counts against the budget.</summary>
internal sealed class ArgumentBuffer(ConnectionMemory budget) : IDisposable
{
    private const int InitialBytes = 1024;
    private const int InitialWords = 32;

    private byte[] _bytes = BufferPool.Bytes.Rent(InitialBytes);
    private int[] _ends = new int[InitialWords];
    private int _length;
    private int _count;

    /// <summary>The bytes that it has taken from the budget.</summary>
    public long Reserved { get; private set; }

    public Arguments Arguments => new(_bytes, _ends, _count);

    /// <summary>The size with one more word.</summary>
    public long SizeWith(long wordBytes) => _length + wordBytes + ((_count + 1L) * sizeof(int));

    /// <summary>Reserves the memory of the next word. False if the budget has none.</summary>
    public bool TryReserve(int wordBytes)
    {
        var missing = SizeWith(wordBytes) - MemoryBudget.AllowanceBytes - Reserved;
        if (missing > 0 && !budget.TryAdd(missing))
        {
            return false;
        }

        Reserved += Math.Max(0, missing);
        return true;
    }

    /// <summary>Adds to the current word. Memory is allocated as bytes arrive, not when they are announced.</summary>
    public void Append(ReadOnlySpan<byte> part)
    {
        if (_length + part.Length > _bytes.Length)
        {
            var larger = BufferPool.Bytes.Rent(_length + part.Length);
            _bytes.AsSpan(0, _length).CopyTo(larger);
            BufferPool.Bytes.Return(_bytes);
            _bytes = larger;
        }

        part.CopyTo(_bytes.AsSpan(_length));
        _length += part.Length;
    }

    public void EndWord()
    {
        if (_count == _ends.Length)
        {
            Array.Resize(ref _ends, 2 * _count);
        }

        _ends[_count++] = _length;
    }

    public void Clear()
    {
        if (Reserved > 0)
        {
            budget.Add(-Reserved);
            BufferPool.Bytes.Return(_bytes);
            (_bytes, _ends, Reserved) = (BufferPool.Bytes.Rent(InitialBytes), new int[InitialWords], 0);
        }

        (_length, _count) = (0, 0);
    }

    public void Dispose()
    {
        Clear();
        BufferPool.Bytes.Return(_bytes);
        _bytes = [];
    }
}
