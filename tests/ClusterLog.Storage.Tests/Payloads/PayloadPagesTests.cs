using System.Runtime.CompilerServices;
using ClusterLog.Storage.Payloads;
using ClusterLog.Testing;

namespace ClusterLog.Storage.Tests.Payloads;

/// <summary>Which pages the memory of payloads takes from the system, and that it gives them back.</summary>
public sealed class PayloadPagesTests
{
    private const int HalfBlockBytes = PayloadMemory.DefaultBlockBytes / 2;

    private readonly ManualTimeProvider _time = new();
    private readonly PayloadMemory _memory;

    public PayloadPagesTests() => _memory = new(bytesMax: 64 << 20, freeBytesMax: 0) { Time = _time };

    [Theory]
    [InlineData(99, true)]
    [InlineData(100, false)]
    public void Rent_FromANewBlock_GivesHugePagesOnlyWhereTheLastWasFilledQuickly(int milliseconds, bool isHuge)
    {
        Assert.False(IsHuge(_memory.Rent(HalfBlockBytes)));
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        _memory.Rent(HalfBlockBytes);

        Assert.Equal(isHuge, IsHuge(_memory.Rent(HalfBlockBytes)));
    }

    [Fact]
    public void Trim_AfterAFullCollection_StillGivesThePagesOfSurplusBlocksBack()
    {
        LeaveOneBlockOver();
        GC.Collect();

        Assert.Equal(PayloadMemory.DefaultBlockBytes, _memory.Trim() + _memory.Trim());
    }

    [Fact]
    public void Rent_SlowlyFromAHugeBlockThatWasTrimmed_GivesOrdinaryPages()
    {
        Memory<byte>[] rented = [.. Enumerable.Range(0, 6).Select(_ => _memory.Rent(HalfBlockBytes))];
        var huge = rented[2].Span;
        Assert.True(IsHuge(rented[2]));
        Array.ForEach(rented[2..4], static bytes => PayloadSlice.Discard(bytes));
        Assert.Equal(PayloadMemory.DefaultBlockBytes, _memory.Trim() + _memory.Trim());
        _time.Advance(TimeSpan.FromSeconds(1));

        var again = _memory.Rent(HalfBlockBytes);

        Assert.Equal((true, false), (again.Span == huge, IsHuge(again)));
        GC.KeepAlive(rented);
    }

    // A method of its own, so that nothing refers to the block afterwards.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void LeaveOneBlockOver()
    {
        Memory<byte>[] rented = [_memory.Rent(HalfBlockBytes), _memory.Rent(HalfBlockBytes), _memory.Rent(HalfBlockBytes)];
        Array.ForEach(rented, static bytes => PayloadSlice.Discard(bytes));
    }

    private static bool IsHuge(Memory<byte> bytes) => PayloadSlice.Of(bytes)!.IsInHugePages;
}
