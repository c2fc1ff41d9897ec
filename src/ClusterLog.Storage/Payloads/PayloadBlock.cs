using System.Runtime.CompilerServices;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Payloads;

/// <summary>
/// A block of pinned memory that slices are cut from. Goes back to its <see cref="PayloadMemory"/> once it is full and all
/// its slices have ended. Until then only its slices refer to it, so that one of which a slice is forgotten is collected
/// like any other object.
/// </summary>
internal sealed class PayloadBlock
{
    // Slices begin at multiples of it.
    public const int Alignment = 16;

    private const long Closed = -1;
    private const long OneCut = 1L << 32;

    // The slices that have not ended. An open block counts down from int.MaxValue, and Close corrects that.
    private int _uses;

    // The number of slices in the upper half and their bytes in the lower, so that a cut is one atomic step.
    private long _cuts = Closed;

    public unsafe PayloadBlock(PayloadMemory memory)
    {
        Memory = memory;
        Bytes = GC.AllocateUninitializedArray<byte>(memory.BlockBytes, pinned: true);
        PageAdvice.UseSmall(AddressOf(0), Bytes.Length);
    }

    ~PayloadBlock()
    {
        if (Volatile.Read(ref _uses) != 0)
        {
            Memory.OnCollected();
        }
    }

    public PayloadMemory Memory { get; }

    public byte[] Bytes { get; }

    /// <summary>Whether it has asked for huge pages.</summary>
    public bool IsHuge { get; private set; }

    /// <summary>Asks for huge pages from now on, in place of those that it has. Nobody else has the block.</summary>
    public unsafe void UseHugePages()
    {
        if (!IsHuge)
        {
            IsHuge = true;
            PageAdvice.Release(AddressOf(0), Bytes.Length);
            PageAdvice.UseHuge(AddressOf(0), Bytes.Length);
        }
    }

    /// <summary>Slices are cut from it from now on. Nobody else has the block.</summary>
    public void Open()
    {
        Volatile.Write(ref _uses, int.MaxValue);
        Volatile.Write(ref _cuts, 0);
    }

    /// <summary>Null if the block is closed or has no room. Thread safe.</summary>
    public PayloadSlice? TryCut(int length)
    {
        var aligned = (length + Alignment - 1) & -Alignment;
        while (true)
        {
            var cuts = Volatile.Read(ref _cuts);
            var start = (int)(cuts % OneCut);
            if (cuts == Closed || start + length > Bytes.Length)
            {
                return null;
            }

            if (Interlocked.CompareExchange(ref _cuts, cuts + OneCut + aligned, cuts) == cuts)
            {
                return new PayloadSlice(this, start, length);
            }
        }
    }

    /// <summary>No more slices are cut from it. Called once after each <see cref="Open"/>.</summary>
    public void Close()
    {
        var slices = (int)(Interlocked.Exchange(ref _cuts, Closed) / OneCut);
        if (Interlocked.Add(ref _uses, slices - int.MaxValue) == 0)
        {
            Memory.Return(this);
        }
    }

    /// <summary>A slice has ended, once for each.</summary>
    public void Leave()
    {
        if (Interlocked.Decrement(ref _uses) == 0)
        {
            Memory.Return(this);
        }
    }

    /// <summary>It takes no memory until it is written again, and ordinary pages then. Nobody else has the block.</summary>
    public unsafe void ReleasePages()
    {
        IsHuge = false;
        PageAdvice.Release(AddressOf(0), Bytes.Length);
        PageAdvice.UseSmall(AddressOf(0), Bytes.Length);
        GC.KeepAlive(this);
    }

    /// <summary>Where a byte of the block lies; it stays there.</summary>
    public unsafe void* AddressOf(int position) => (byte*)Unsafe.AsPointer(ref Bytes[0]) + position;
}
