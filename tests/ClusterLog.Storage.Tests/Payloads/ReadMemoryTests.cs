using ClusterLog.Storage.Payloads;

namespace ClusterLog.Storage.Tests.Payloads;

public sealed class ReadMemoryTests
{
    private const int Bytes = 256 << 10;

    private readonly ReadMemory _memory = new();

    [Theory]
    [InlineData(1, ReadMemory.BufferBytesMin)]
    [InlineData(Bytes, Bytes)]
    [InlineData(Bytes + 1, 2 * Bytes)]
    public void Buffer_IsCounted_AndUsedAgainOnceItIsBack(int bytes, int length)
    {
        var buffer = _memory.Rent(bytes);
        Assert.Equal((length, length, 0), (buffer.Length, _memory.UsedBytes, _memory.FreeBytes));

        _memory.Return(buffer);
        Assert.Equal((0, length), (_memory.UsedBytes, _memory.FreeBytes));
        Assert.Same(buffer, _memory.Rent(bytes));
        Assert.NotSame(buffer, _memory.Rent(bytes));
    }

    [Fact]
    public void Trim_GivesBackThePagesOfWhatWasNotNeededSinceTheLast_AndNoOthers()
    {
        byte[][] buffers = [_memory.Rent(Bytes), _memory.Rent(Bytes), _memory.Rent(Bytes)];
        Array.ForEach(buffers, static buffer => buffer.AsSpan().Fill(1));
        Array.ForEach(buffers[..2], _memory.Return);
        _memory.Trim();
        _memory.Return(_memory.Rent(Bytes));
        _memory.Trim();

        Assert.Equal(Bytes, _memory.FreeBytes);
        Assert.Equal(OperatingSystem.IsLinux() ? 0 : 1, buffers[0][Bytes / 2]);
        Assert.All(buffers[1..], static buffer => Assert.Equal(-1, buffer.AsSpan().IndexOfAnyExcept((byte)1)));
        Assert.Same(buffers[1], _memory.Rent(Bytes));
        Assert.Same(buffers[0], _memory.Rent(Bytes));
    }
}
