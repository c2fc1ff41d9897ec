using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Storage.Disk;

/// <summary>A file accessed through .NET's positional I/O and the page cache. It cannot preallocate or punch holes.</summary>
internal sealed class PortableFile : IStorageFile
{
    /// <summary>Lets others write, rename and delete the open file, which Windows forbids by default.</summary>
    public const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    private readonly string _path;
    private readonly bool _syncs;

    // Only a stream can be created with Unix permissions.
    private readonly FileStream _stream;

    /// <param name="syncs">False makes <see cref="Sync"/> do nothing.</param>
    public PortableFile(string path, FileMode mode, FileAccess access, FileShare share, bool syncs)
    {
        (_path, _syncs) = (path, syncs);
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = share, BufferSize = 0 };
        if (mode != FileMode.Open && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            _stream = new FileStream(path, options);
            Handle = _stream.SafeFileHandle;
        }
        catch (Exception error) when (FileErrors.Translate(error, path) is { } translated)
        {
            throw translated;
        }
    }

    public SafeFileHandle Handle { get; }

    public long Length => RandomAccess.GetLength(Handle);

    public int ReadAt(long position, Span<byte> buffer)
    {
        try
        {
            var done = 0;
            while (done < buffer.Length && RandomAccess.Read(Handle, buffer[done..], position + done) is > 0 and var count)
            {
                done += count;
            }

            return done;
        }
        catch (Exception error) when (FileErrors.Translate(error, _path) is { } translated)
        {
            throw translated;
        }
    }

    public void WriteAt(long position, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(Handle, bytes, position);
        }
        catch (Exception error) when (FileErrors.Translate(error, _path) is { } translated)
        {
            throw translated;
        }
    }

    public void Sync()
    {
        try
        {
            if (_syncs)
            {
                DiskSync.SyncFile(Handle, _path);
            }
        }
        catch (Exception error) when (FileErrors.Translate(error, _path) is { } translated)
        {
            throw translated;
        }
    }

    public void SetLength(long length)
    {
        try
        {
            RandomAccess.SetLength(Handle, length);
        }
        catch (Exception error) when (FileErrors.Translate(error, _path) is { } translated)
        {
            throw translated;
        }
    }

    public bool TryGiveBack(long position, long count) => false;

    public void Dispose() => _stream.Dispose();
}
