using System.IO.Pipes;
using ClusterLog.Protocol;
using ClusterLog.Storage.Disk;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>Result files after a failed fsync, truncation or deletion.</summary>
public sealed class ResultFileFailureTests : IDisposable
{
    private static readonly TopicPartition Partition = new("t", 0);
    private static readonly AssignedPartition Grant = new(Partition, 1) { CommittedOffset = Offset.Zero };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-results-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void SyncFile_SystemCallFails_Throws()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Relies on Linux rejecting fsync of a pipe.");
        using var pipe = new AnonymousPipeServerStream();
        using var handle = new SafeFileHandle(pipe.SafePipeHandle.DangerousGetHandle(), ownsHandle: false);
        var error = Assert.Throws<IOException>(() => DiskSync.SyncFile(handle, "pipe"));
        Assert.StartsWith("fsync pipe failed with error 22", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("t-0.results")]
    [InlineData("t-0.position")]
    public async Task Flush_FsyncFailsOnce_KeepsFailingUntilReopened(string name)
    {
        var (calls, isOpen) = (0, false);
        await using var files = new ResultFiles(_folder.FullName)
        {
            SyncFile = (_, path) =>
            {
                if (isOpen && path == PathOf(name) && ++calls == 1)
                {
                    throw new IOException("EIO");
                }
            },
        };
        await files.OpenAsync(Grant, Token);
        isOpen = true;
        await Assert.ThrowsAsync<IOException>(() => WriteAsync(files, 0));
        await Assert.ThrowsAsync<IOException>(() => files.FlushAsync(Partition, new Offset(1), Token).AsTask());
        await files.CloseAsync(Partition);
        await Assert.ThrowsAsync<IOException>(() => files.FlushAsync(Partition, new Offset(1), Token).AsTask());
        Assert.Equal(1, calls);

        await files.OpenAsync(Grant, Token);
        await WriteAsync(files, 0);
        await files.CloseAsync(Partition);
        Assert.Equal(["0"], await File.ReadAllLinesAsync(PathOf("t-0.results"), Token));
    }

    [Theory]
    [InlineData("t-0.results", 3)]
    [InlineData("t-0.results", null)]
    [InlineData("t-0.position", 0)]
    [InlineData("t-0.position", 512 * 1024)]
    [InlineData("t-0.position", (1024 * 1024) + 20)]
    [InlineData("t-0.position", null)]
    public async Task Open_FileTruncatedOrMissing_FailsAndWorksOnceRestored(string name, int? length)
    {
        await using var files = new ResultFiles(_folder.FullName);
        await files.OpenAsync(Grant, Token);
        for (var offset = 0; offset < 3; offset++)
        {
            await WriteAsync(files, offset);
        }

        await files.CloseAsync(Partition);
        var bytes = await File.ReadAllBytesAsync(PathOf(name), Token);
        File.Delete(PathOf(name));
        if (length is not null)
        {
            await File.WriteAllBytesAsync(PathOf(name), bytes.AsMemory(0, length.Value), Token);
        }

        var committed = Grant with { CommittedOffset = new Offset(3) };
        var error = await Assert.ThrowsAsync<InvalidDataException>(() => files.OpenAsync(committed, Token).AsTask());
        Assert.Contains(name, error.Message, StringComparison.Ordinal);

        await File.WriteAllBytesAsync(PathOf(name), bytes, Token);
        await files.OpenAsync(Grant, Token);
        await files.CloseAsync(Partition);
        Assert.Equal(["0", "1", "2"], await File.ReadAllLinesAsync(PathOf("t-0.results"), Token));
    }

    private static async Task WriteAsync(ResultFiles files, long offset)
    {
        await files.AppendLineAsync(new ConsumedRecord(Partition, new Offset(offset), default, null, null, []), $"{offset}", Token);
        await files.FlushAsync(Partition, new Offset(offset + 1), Token);
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);
}
