using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Tests;

public sealed class DirectorySyncTests
{
    [Theory]
    [InlineData(28, typeof(DiskFullException))]
    [InlineData(122, typeof(DiskFullException))]
    [InlineData(5, typeof(IOException))]
    public void SyncDirectory_Fails_TellsAFullDiskFromAFailedOne(int errno, Type expected)
    {
        var disk = new LinuxDisk("unused", WalSyncMode.Auto) { DirectorySync = _ => throw new IOException("fsync failed", errno) };
        Assert.Throws(expected, () => disk.SyncDirectory("segments"));
    }
}
