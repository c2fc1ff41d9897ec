using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// The room of a WAL file that was made for long writes: reserved, and never written. Each write there has the file system write
/// its own records too, which doubles what a short one costs. So once writes have become short, it is filled a piece ahead of them.
/// It reads as zeros before and after. The lane's thread.
/// </summary>
/// <param name="fileBytes">The file's length.</param>
internal sealed class ReservedRoom(long fileBytes)
{
    /// <summary>So many short writes in a row say that the long ones are over.</summary>
    public const int ShortWritesMin = 16;

    private const int ShortBytesMax = 16 << 10;

    private int _shortWrites;
    private long _filledTo;

    /// <summary>A block is about to be written and synced, behind all that the file holds.</summary>
    public void Prepare(IStorageFile file, long position, int bytes)
    {
        _shortWrites = bytes <= ShortBytesMax ? _shortWrites + 1 : 0;
        if (_shortWrites >= ShortWritesMin && position + bytes > _filledTo)
        {
            _filledTo = position + WalFiller.FillPiece(file, position, fileBytes);
        }
    }
}
