using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Counts the bytes that are read from a disk, and can refuse writes.</summary>
internal sealed class CountingDisk(IStorageDisk disk) : IStorageDisk
{
    public long BytesRead { get; private set; }

    public bool FailsWrites { get; set; }

    public DataCipher? Cipher { get; set; }

    public long FreeBytes => disk.FreeBytes;

    public IStorageFile Open(string path, FileUse use) => new CountingFile(this, disk.Open(path, use));

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public IReadOnlyList<string> ListFiles(string path) => disk.ListFiles(path);

    public IReadOnlyList<string> ListDirectories(string path) => disk.ListDirectories(path);

    public bool Exists(string path) => disk.Exists(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string path) => disk.Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void SyncDirectory(string path) => disk.SyncDirectory(path);

    private sealed class CountingFile(CountingDisk owner, IStorageFile file) : IStorageFile
    {
        public long Length => file.Length;

        public int ReadAt(long position, Span<byte> buffer)
        {
            var read = file.ReadAt(position, buffer);
            owner.BytesRead += read;
            return read;
        }

        public void WriteAt(long position, ReadOnlySpan<byte> bytes)
        {
            if (owner.FailsWrites)
            {
                throw new IOException("No space left on device");
            }

            file.WriteAt(position, bytes);
        }

        public void Sync() => file.Sync();

        public void SetLength(long length) => file.SetLength(length);

        public void Dispose() => file.Dispose();
    }
}
