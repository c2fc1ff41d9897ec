using System.Diagnostics;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// Fills new WAL files with zeros. All brokers of a partition come to the end of a file at about the same time; so that the
/// records that are written meanwhile need not wait for tens of megabytes, it leaves the disk to them most of the time,
/// unless they wait for the file itself.
/// </summary>
internal sealed class WalFiller
{
    /// <summary>As much as a write of the lane may find before it.</summary>
    private const int PieceBytes = 256 << 10;

    /// <summary>How long the disk is left to others after each piece, in times of what the piece took.</summary>
    private const int RestFactor = 4;

    private static readonly AlignedBuffer Zeros = NewZeros();

    private volatile bool _isAwaited = true;

    /// <summary>Whether the lane waits for a file.</summary>
    public bool IsAwaited
    {
        set => _isAwaited = value;
    }

    /// <summary>How the thread that fills pauses. Whoever drives the storage by hand does not.</summary>
    public Action<TimeSpan> Rest { get; set; } = static _ => { };

    public void Fill(IStorageFile file, long bytes)
    {
        for (long position = 0; position < bytes; position += PieceBytes)
        {
            var started = Stopwatch.GetTimestamp();
            FillPiece(file, position, bytes);
            if (!_isAwaited)
            {
                Rest(Stopwatch.GetElapsedTime(started) * RestFactor);
            }
        }
    }

    /// <summary>Writes one piece of zeros, but none from <paramref name="end"/> on; returns its bytes.</summary>
    public static int FillPiece(IStorageFile file, long position, long end)
    {
        var bytes = (int)Math.Min(PieceBytes, end - position);
        file.WriteAt(position, Zeros.Span[..bytes]);
        return bytes;
    }

    private static AlignedBuffer NewZeros()
    {
        var zeros = new AlignedBuffer(PieceBytes);
        zeros.Span.Clear();
        return zeros;
    }
}
