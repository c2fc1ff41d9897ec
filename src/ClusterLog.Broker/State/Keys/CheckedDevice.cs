using System.Globalization;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using FASTER.core;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Broker.State.Keys;

/// <summary>
/// A FASTER device that reports every I/O error, truncation and checksum mismatch. FASTER itself carries on after them, so a store must
/// check for reported damage before it uses a result. Keeps at most one file open. Thread safe.
/// </summary>
/// <param name="path">The files' path, to which a dot and the segment number are appended.</param>
/// <param name="checksums">What reads are verified against; null for checkpoint files, which the manifest verifies.</param>
/// <param name="onDamage">Receives the reason, on any thread.</param>
/// <param name="cipher">Encrypts the files; null for plaintext.</param>
internal sealed unsafe class CheckedDevice(string path, SectorChecksums? checksums, Action<string> onDamage, DataCipher? cipher)
    : StorageDeviceBase(path, SectorChecksums.SectorBytes, Devices.CAPACITY_UNSPECIFIED)
{
    // Held during I/O: once Dispose returns, neither the files nor the store's buffers are accessed again.
    private readonly Lock _gate = new();
    private readonly SectorCipher? _sectors = cipher is null ? null : new(cipher);
    private SafeFileHandle? _file;
    private int _fileSegment;
    private bool _isDisposed;

    /// <inheritdoc/>
    public override void WriteAsync(
        IntPtr sourceAddress,
        int segmentId,
        ulong destinationAddress,
        uint numBytesToWrite,
        DeviceIOCompletionCallback callback,
        object context) => ThreadPool.UnsafeQueueUserWorkItem(
        _ =>
        {
            Write(segmentId, (long)destinationAddress, new ReadOnlySpan<byte>((void*)sourceAddress, (int)numBytesToWrite));

            // FASTER would wait forever for a failed write. The store is discarded because of the reported damage instead.
            callback(0, numBytesToWrite, context);
        },
        null);

    /// <inheritdoc/>
    public override void ReadAsync(
        int segmentId,
        ulong sourceAddress,
        IntPtr destinationAddress,
        uint readLength,
        DeviceIOCompletionCallback callback,
        object context) => ThreadPool.UnsafeQueueUserWorkItem(
        _ =>
        {
            Read(segmentId, (long)sourceAddress, new Span<byte>((void*)destinationAddress, (int)readLength));

            // An error code would make FASTER abandon recovery while other reads are in flight. It gets zeros, and the damage is reported.
            callback(0, readLength, context);
        },
        null);

    /// <inheritdoc/>
    public override void RemoveSegmentAsync(int segment, AsyncCallback callback, IAsyncResult result)
    {
        lock (_gate)
        {
            try
            {
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                _file?.Dispose();
                checksums?.Remove(segment);
                File.Delete(PathOf(segment));
            }
            catch (Exception exception)
            {
                onDamage($"{PathOf(segment)}: {exception.Message}");
            }
        }

        callback?.Invoke(result);
    }

    /// <inheritdoc/>
    public override long GetFileSize(int segment) => new FileInfo(PathOf(segment)) is not { Exists: true } file ? 0
        : _sectors is null ? file.Length
        : SectorCipher.PlaintextLength(file.Length);

    /// <inheritdoc/>
    public override void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _file?.Dispose();
        }
    }

    /// <summary>Syncs the segments from the given one on and returns their checksums. FASTER deletes earlier ones in the background.</summary>
    public byte[] Capture(int firstSegment)
    {
        lock (_gate)
        {
            int[] segments = [.. checksums!.Segments.Where(segment => segment >= firstSegment)];
            Array.ForEach(segments, segment => DiskSync.SyncFile(Open(segment, FileMode.Open), PathOf(segment)));
            var encoded = checksums.Encode(segments);

            // They are checksums of plaintext.
            return cipher?.Encrypt(encoded, "sector checksums"u8) ?? encoded;
        }
    }

    /// <summary>Loads captured checksums, before any I/O.</summary>
    /// <exception cref="InvalidDataException">A segment is missing or truncated.</exception>
    public void Restore(byte[] captured)
    {
        checksums!.Load(cipher is null ? captured
            : cipher.TryDecrypt(captured, "sector checksums"u8) ? captured[..^DataCipher.OverheadBytes]
            : throw new InvalidDataException("The sector checksums fail authentication."));
        foreach (var segment in checksums.Segments)
        {
            if (GetFileSize(segment) < checksums.LengthOf(segment))
            {
                throw new InvalidDataException($"{PathOf(segment)} has {GetFileSize(segment)} bytes; expected {checksums.LengthOf(segment)}.");
            }
        }
    }

    private void Write(int segment, long position, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            try
            {
                var file = Open(segment, FileMode.OpenOrCreate);
                if (_sectors is null)
                {
                    RandomAccess.Write(file, bytes, position);
                }
                else
                {
                    _sectors.Write(file, bytes, position);
                }

                checksums?.Record(segment, position, bytes);
            }
            catch (Exception exception)
            {
                onDamage($"{PathOf(segment)}: {exception.Message}");
            }
        }
    }

    private void Read(int segment, long position, Span<byte> buffer)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            try
            {
                // FASTER reads whole pages. Only the part that was never written may be filled with zeros.
                var written = (int)Math.Clamp((checksums?.LengthOf(segment) ?? GetFileSize(segment)) - position, 0, buffer.Length);
                for (var done = 0; done < written;)
                {
                    var file = Open(segment, FileMode.Open);
                    var rest = buffer[done..written];
                    var count = _sectors?.Read(file, rest, position + done) ?? RandomAccess.Read(file, rest, position + done);
                    done += count > 0 ? count : throw new EndOfStreamException($"The file is truncated before byte {position + done}.");
                }

                checksums?.Verify(segment, position, buffer[..written]);
                buffer[written..].Clear();
            }
            catch (Exception exception)
            {
                onDamage($"{PathOf(segment)}: {exception.Message}");
                buffer.Clear();
            }
        }
    }

    private SafeFileHandle Open(int segment, FileMode mode)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_file is not { IsClosed: false } || _fileSegment != segment)
        {
            _file?.Dispose();
            _file = File.OpenHandle(PathOf(segment), mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            _fileSegment = segment;
        }

        return _file;
    }

    private string PathOf(int segment) => string.Create(CultureInfo.InvariantCulture, $"{FileName}.{segment}");
}
