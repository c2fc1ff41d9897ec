using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Storage.Encryption;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Broker.State.Keys;

/// <summary>
/// Reads and writes a FASTER file as encrypted sectors, each followed by its trailer. The stores hold only digests, but those would confirm
/// a guessed key or message id. Positions and lengths are those of the plaintext, in whole sectors.
/// </summary>
internal sealed class SectorCipher(DataCipher cipher)
{
    private const int PlainBytes = SectorChecksums.SectorBytes;
    private const int StoredBytes = PlainBytes + DataCipher.OverheadBytes;
    private const int SectorsPerCall = 118;

    public static long PlaintextLength(long fileLength) => fileLength / StoredBytes * PlainBytes;

    public void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long position)
    {
        var stored = ArrayPool<byte>.Shared.Rent(SectorsPerCall * StoredBytes);
        Span<byte> context = stackalloc byte[sizeof(long)];
        for (var sector = SectorsIn(position); !bytes.IsEmpty;)
        {
            var count = (int)Math.Min(SectorsPerCall, SectorsIn(bytes.Length));
            for (var i = 0; i < count; i++, bytes = bytes[PlainBytes..])
            {
                BinaryPrimitives.WriteInt64LittleEndian(context, sector + i);
                cipher.Encrypt(bytes[..PlainBytes], stored.AsSpan(i * StoredBytes), context);
            }

            RandomAccess.Write(file, stored.AsSpan(0, count * StoredBytes), sector * StoredBytes);
            sector += count;
        }

        ArrayPool<byte>.Shared.Return(stored);
    }

    /// <summary>Returns the number of bytes read, which may be fewer than requested; 0 at the end of the file.</summary>
    /// <exception cref="InvalidDataException">A sector fails authentication.</exception>
    public int Read(SafeFileHandle file, Span<byte> buffer, long position)
    {
        var stored = ArrayPool<byte>.Shared.Rent(SectorsPerCall * StoredBytes);
        Span<byte> context = stackalloc byte[sizeof(long)];
        var (first, wanted) = (SectorsIn(position), (int)Math.Min(SectorsPerCall, SectorsIn(buffer.Length)));
        var count = RandomAccess.Read(file, stored.AsSpan(0, wanted * StoredBytes), first * StoredBytes) / StoredBytes;
        for (var i = 0; i < count; i++)
        {
            var sector = stored.AsSpan(i * StoredBytes, StoredBytes);
            BinaryPrimitives.WriteInt64LittleEndian(context, first + i);

            // FASTER leaves holes. The caller's checksums detect a sector that was zeroed later.
            if (sector.ContainsAnyExcept((byte)0) && !cipher.TryDecrypt(sector, context))
            {
                throw new InvalidDataException($"The sector at byte {(first + i) * StoredBytes} fails authentication.");
            }

            sector[..PlainBytes].CopyTo(buffer[(i * PlainBytes)..]);
        }

        ArrayPool<byte>.Shared.Return(stored);
        return count * PlainBytes;
    }

    private static long SectorsIn(long bytes) =>
        bytes % PlainBytes == 0 ? bytes / PlainBytes : throw new ArgumentException($"{bytes} is not a multiple of the sector size.", nameof(bytes));
}
