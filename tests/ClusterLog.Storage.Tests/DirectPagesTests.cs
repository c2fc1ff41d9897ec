using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Tests.Support;

namespace ClusterLog.Storage.Tests;

/// <summary>Long writes go past the page cache, short ones through it, and readers see one file.</summary>
public sealed class DirectPagesTests
{
    [Fact]
    public void WriteAt_LongAndShortWritesInTurn_AreReadBackAsOneFile()
    {
        using var folder = new TemporaryFolder();
        var disk = new LinuxDisk(folder.Path, WalSyncMode.Auto);
        var random = new Random(5);
        var expected = new MemoryStream();
        using var buffer = new AlignedBuffer(4 << 20);
        using (disk.Open("a.log", FileUse.Create))
        {
        }

        foreach (var length in new[] { 100, 1 << 20, 5, DirectPages.BytesMin, 4091, 3_000_001, DirectPages.BytesMin - 1, 700_000 })
        {
            // As far into a page as in the file, as the writer of segments lays it out.
            var bytes = buffer.Span.Slice((int)(expected.Length % AlignedBuffer.Alignment), length);
            random.NextBytes(bytes);
            using var file = disk.Open("a.log", FileUse.Write);
            file.WriteAt(expected.Length, bytes);
            file.Sync();
            expected.Write(bytes);

            using var reader = disk.Open("a.log", FileUse.Read);
            var found = new byte[expected.Length + 1];
            Assert.Equal(expected.Length, reader.ReadAt(0, found));
            Assert.True(expected.ToArray().AsSpan().SequenceEqual(found.AsSpan(..^1)));
        }
    }

    [Theory]
    [InlineData(0, 0, 1 << 20, 0, 1 << 20)]
    [InlineData(4095, 4095, 1 << 20, 1, (1 << 20) - 4096)]
    [InlineData(4095, 0, 1 << 20, 0, 0)]
    [InlineData(8, 8, DirectPages.BytesMin - 1, 0, 0)]
    public void Write_TakesTheWholePagesOfLongWritesThatLieAsInTheFile(int position, int inMemory, int length, int first, int count)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "a");
        File.WriteAllBytes(path, []);
        using var buffer = new AlignedBuffer(2 << 20);
        Assert.SkipUnless(new DirectPages().Write(path, 0, buffer.Span).Count > 0, "This file system has no direct writes.");

        Assert.Equal((first, count), new DirectPages().Write(path, position, buffer.Span.Slice(inMemory, length)));
    }
}
