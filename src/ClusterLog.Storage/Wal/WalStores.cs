using System.Runtime.InteropServices;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// The WAL files that recovery needs no more, and that are kept since segments have entries in them. One that no segment names
/// any more is recycled; of one that has hardly been wanted for a while the rest is given back to the file system.
/// <para>
/// What is wanted is counted anew from the lists of segments, on the thread that alone changes them: the segment writer's.
/// </para>
/// </summary>
internal sealed class WalStores
{
    // Of a store that is wanted by less than this share the rest is given back after this time. It can then not be recycled
    // whole: where partitions are cut at about the same time, to wait for the last of them is better.
    private const int WantedShareMin = 4;

    // To count what is wanted goes through every segment: on large disks with much retention it is to take a tenth of the thread.
    private const int RestPerLook = 10;
    private static readonly TimeSpan GiveBackAfter = TimeSpan.FromMinutes(1);

    private readonly IStorageDisk _disk;
    private readonly StorageOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly List<WalFile> _files;
    private volatile bool _isOn;
    private volatile bool _isLookDue = true;
    private bool _cannotGiveBack;
    private long? _hardlyWantedSince;
    private long _restsUntil;

    public WalStores(
        IStorageDisk disk, StorageOptions options, TimeProvider time, ILogger logger, IEnumerable<WalFile> recovered)
    {
        (_disk, _options, _time, _logger, _files) = (disk, options, time, logger, [.. recovered]);
        Erasure = new WalErasure(disk);
    }

    public WalErasure Erasure { get; }

    /// <summary>Gets the files that no segment names any more.</summary>
    public Action<WalFile> Release { get; set; } = static _ => { };

    /// <summary>Called when there is something to do for the segment writer's thread.</summary>
    public Action Wake { get; set; } = static () => { };

    /// <summary>Whether entries may stay where the WAL has them. Any thread.</summary>
    public bool IsOn
    {
        get => _isOn;
        set => _isOn = value && !_cannotGiveBack;
    }

    /// <summary>Writes wait for free space: once that begins, room that no segment needs is given back. The lane's thread.</summary>
    public bool IsRoomShort
    {
        get;
        set
        {
            var begins = value && !field;
            field = value;
            if (begins)
            {
                LookAgain();
            }
        }
    }

    /// <summary>Whether the disk is about to be full. Asks it; any thread.</summary>
    public bool IsRoomWanted => _disk.FreeBytes < _options.MinFreeBytes + (2 * _options.WalFileBytes);

    /// <summary>How many there are. Any thread.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _files.Count;
            }
        }
    }

    /// <summary>Takes a file that has its name as a store, durably. Any thread.</summary>
    public void Add(WalFile file)
    {
        lock (_gate)
        {
            _files.Add(file);
        }

        LookAgain();
    }

    /// <summary>Segments have gone, or room is wanted: some may be recycled. Any thread.</summary>
    public void LookAgain()
    {
        _isLookDue = true;
        Wake();
    }

    /// <summary>Lets go of what no segment of these groups needs. False when there was nothing to look for.</summary>
    public bool Tidy(IEnumerable<GroupProgress> groups)
    {
        var started = _time.GetTimestamp();
        if ((!_isLookDue && !IsOld(_hardlyWantedSince)) || started < _restsUntil)
        {
            return false;
        }

        (_isLookDue, _hardlyWantedSince) = (false, null);
        WalFile[] files;
        lock (_gate)
        {
            files = [.. _files];
        }

        if (files.Length == 0)
        {
            return false;
        }

        var isRoomWanted = IsRoomWanted;
        var segments = groups.Where(static group => !group.FolderDeleted).SelectMany(static group => group.Segments.Items).ToList();
        var wantedBytes = WantedBytesOf(segments);
        var thinned = new Dictionary<ulong, WalFile>();
        foreach (var file in files)
        {
            if (!wantedBytes.TryGetValue(file.Epoch, out var bytes))
            {
                Free(file);
            }
            else if (IsToBeThinned(file, bytes, isRoomWanted))
            {
                thinned.Add(file.Epoch, file);
            }
        }

        if (thinned.Count > 0)
        {
            Thin(thinned, segments);
        }

        var ended = _time.GetTimestamp();
        _restsUntil = ended + (RestPerLook * (ended - started));
        return true;
    }

    // By the epochs of their files.
    private static Dictionary<ulong, long> WantedBytesOf(List<SegmentSnapshot> segments)
    {
        var wanted = new Dictionary<ulong, long>();
        foreach (var segment in segments)
        {
            foreach (var (epoch, _, bytes) in segment.InWal())
            {
                CollectionsMarshal.GetValueRefOrAddDefault(wanted, epoch, out _) += bytes;
            }
        }

        return wanted;
    }

    private void Free(WalFile file)
    {
        lock (_gate)
        {
            _files.Remove(file);
        }

        Release(file);
    }

    private bool IsToBeThinned(WalFile file, long bytes, bool isRoomWanted)
    {
        if (bytes >= file.BytesKept || _cannotGiveBack)
        {
            return false;
        }

        if (bytes < file.FileBytes / WantedShareMin)
        {
            file.HardlyWantedSince ??= _time.GetTimestamp();
        }

        if (Erasure.Covers(file) || IsOld(file.HardlyWantedSince) || (isRoomWanted && bytes < file.FileBytes / 8 * 7))
        {
            return true;
        }

        if (file.HardlyWantedSince is { } since)
        {
            _hardlyWantedSince = Math.Min(since, _hardlyWantedSince ?? since);
        }

        return false;
    }

    private void Thin(Dictionary<ulong, WalFile> files, List<SegmentSnapshot> segments)
    {
        var byFile = segments.SelectMany(static segment => segment.InWal()).Where(part => files.ContainsKey(part.Epoch))
            .GroupBy(static part => part.Epoch, static part => (part.Position, part.Bytes));
        foreach (var wanted in byFile.TakeWhile(_ => !_cannotGiveBack))
        {
            var file = files[wanted.Key];
            GiveBackAllBut(file, [.. wanted]);
            (file.BytesKept, file.HardlyWantedSince) = (wanted.Sum(static part => part.Bytes), null);
        }
    }

    private bool IsOld(long? since) => since is { } moment && _time.GetElapsedTime(moment) >= GiveBackAfter;

    private void GiveBackAllBut(WalFile file, List<(long Position, long Bytes)> wanted)
    {
        using var opened = _disk.Open(file.Path, FileUse.Write);

        // Before anything is gone: a start would else take the file for whole, and the WAL come to write where there may be no room.
        opened.WriteAt(0, WalFileHeader.NotWhole);
        opened.Sync();
        wanted.Sort();
        long position = WalFileHeader.PageBytes;
        foreach (var (next, bytes) in wanted.Append((file.FileBytes, 0)))
        {
            // Whole pages only: what is wanted may begin and end within one.
            var end = next / AlignedBuffer.Alignment * AlignedBuffer.Alignment;
            if (end > position && !opened.TryGiveBack(position, end - position))
            {
                _cannotGiveBack = true;
                _isOn = false;
                WalLog.CannotGiveBack(_logger, file.Path);
                return;
            }

            position = Math.Max(position, AlignedBuffer.RoundUp(next + bytes));
        }
    }
}
