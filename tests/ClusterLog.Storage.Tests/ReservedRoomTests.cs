using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Tests.Support;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Storage.Tests;

/// <summary>What is filled ahead of the log's writes, in a file whose untouched bytes can be told from zeros.</summary>
public sealed class ReservedRoomTests
{
    private const int Page = AlignedBuffer.Alignment;
    private const int FilePages = 200;
    private const byte Untouched = 0xFF;
    private const byte Written = 1;

    [Theory]
    [InlineData(ReservedRoom.ShortWritesMin - 1, 1, 0)]
    [InlineData(ReservedRoom.ShortWritesMin, 1, 63)]
    [InlineData(ReservedRoom.ShortWritesMin + 63, 1, 0)]
    [InlineData(FilePages - 10, 1, 10)]
    [InlineData(20, 8, 0)]
    public void Prepare_FillsAheadOfManyShortWrites_AndNeitherWhatIsWrittenNorBeyondTheEnd(int writes, int pagesEach, int pagesAhead)
    {
        var disk = new Machine(1).Disk;
        using var file = disk.Open("file", FileUse.Create);
        file.WriteAt(0, Pages(FilePages, Untouched));
        var room = new ReservedRoom(file.Length);
        var block = Pages(pagesEach, Written);
        for (var i = 0; i < writes; i++)
        {
            room.Prepare(file, i * block.Length, block.Length);
            file.WriteAt(i * block.Length, block);
        }

        var used = writes * pagesEach;
        byte[] expected = [.. Pages(used, Written), .. Pages(pagesAhead, 0), .. Pages(FilePages - used - pagesAhead, Untouched)];
        Assert.Equal(expected, disk.ReadAll("file"));
    }

    private static byte[] Pages(int count, byte value) => Enumerable.Repeat(value, count * Page).ToArray();
}
