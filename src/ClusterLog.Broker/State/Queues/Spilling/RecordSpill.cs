using System.Collections.Concurrent;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>
/// Copies of waiting records that will be delivered out of offset order, for the queues that this broker leads. From
/// the log, each would cost a read of its whole batch. Its methods wait for the disk. Thread safe.
/// </summary>
/// <remarks>
/// It is a cache and never synced. A file that fails is deleted, and its records are read from the log. The files are
/// in the folder of the <see cref="Timetables"/>, which is emptied at startup.
/// </remarks>
/// <param name="spareBytes">The free space that the log does not need soon.</param>
internal sealed class RecordSpill(IStorageDisk disk, Func<long> spareBytes, ILogger logger)
{
    /// <summary>The minimum has room for about 12 million offsets.</summary>
    private static readonly MemoryShare IndexMemory = new(192 << 20, BytesMin: 48 << 20);

    private readonly ConcurrentDictionary<GroupId, QueueSpill[]> _byPartition = new();
    private readonly Lock _lock = new();
    private long _fileCount;
    private long _diskBytes;
    private long _indexBytes;

    /// <summary>The memory of all indexes beyond which no more records are spilled.</summary>
    public long IndexBytesMax { get; init; } = IndexMemory.Bytes;

    public DataCipher? Cipher => disk.Cipher;

    /// <summary>Whether the files have to make room for the log.</summary>
    public bool IsDiskShort => Volatile.Read(ref _diskBytes) > SpareBytes;

    /// <summary>Whether more records may be spilled. That ends well before files have to be deleted.</summary>
    public bool HasRoom =>
        Volatile.Read(ref _indexBytes) < IndexBytesMax && Volatile.Read(ref _diskBytes) < SpareBytes / 2;

    private long SpareBytes
    {
        get
        {
            try
            {
                return spareBytes();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // Storage reports a disk that has failed.
                return 0;
            }
        }
    }

    /// <summary>Any queue of a partition that has spilled a record; null for none.</summary>
    public QueueSpill? FindHolder(GroupId group, long offset)
    {
        foreach (var queue in _byPartition.GetValueOrDefault(group, []))
        {
            if (queue.Find(offset) is not null)
            {
                return queue;
            }
        }

        return null;
    }

    /// <summary>Null if the queue has spilled nothing.</summary>
    public QueueSpill? Find(GroupId group, LogIndex subscription) =>
        Array.Find(_byPartition.GetValueOrDefault(group, []), queue => queue.Subscription == subscription);

    /// <summary>Begins a queue's spill, in place of any earlier one.</summary>
    public QueueSpill Open(GroupId group, LogIndex subscription, Backlog backlog)
    {
        if (Find(group, subscription) is { } earlier)
        {
            Close(earlier);
        }

        var queue = new QueueSpill(group, subscription, backlog);
        lock (_lock)
        {
            _byPartition[group] = [.. _byPartition.GetValueOrDefault(group, []), queue];
        }

        return queue;
    }

    /// <summary>Stores a chunk whose range no file covers. False if there is no room, or the disk fails.</summary>
    public bool TryWrite(QueueSpill queue, SpillChunk chunk)
    {
        lock (queue.Lock)
        {
            try
            {
                if (queue.IsClosed || !HasRoom)
                {
                    return false;
                }

                Write(queue, chunk);
                return true;
            }
            catch (Exception error)
            {
                // Whatever it is: the log has these records.
                logger.SpillLost(error.Message);
                return false;
            }
        }
    }

    /// <summary>Reads records as batches, by offset. If that fails, deletes their files and returns none.</summary>
    public IReadOnlyList<LogEntry> Read(QueueSpill queue, IReadOnlyList<SpillPlace> places)
    {
        try
        {
            return SpillReader.Read(disk, places);
        }
        catch (Exception error)
        {
            // Whatever it is: the log has these records. A file that was deleted meanwhile is no fault.
            SpillFile[] files = [.. places.Select(static place => place.File).Distinct()];
            if (files.All(queue.Files.Contains))
            {
                logger.SpillLost(error.Message);
                Array.ForEach(files, file => Delete(queue, file, long.MaxValue));
            }

            return [];
        }
    }

    /// <summary>Deletes a file, unless it has grown beyond an offset.</summary>
    public void Delete(QueueSpill queue, SpillFile file, long endMax)
    {
        lock (queue.Lock)
        {
            if (file.End > endMax || !queue.Files.Contains(file))
            {
                return;
            }

            queue.Files = queue.Files.Remove(file);
            Interlocked.Add(ref _diskBytes, -file.Length);
            Interlocked.Add(ref _indexBytes, -file.IndexBytes);
            try
            {
                disk.Delete(file.Path);
            }
            catch (Exception error)
            {
                // The next start deletes it.
                logger.SpillLost(error.Message);
            }
        }
    }

    /// <summary>Deletes all that a queue has spilled.</summary>
    public void Close(QueueSpill queue)
    {
        lock (queue.Lock)
        {
            queue.IsClosed = true;
            foreach (var file in queue.Files)
            {
                Delete(queue, file, long.MaxValue);
            }
        }

        lock (_lock)
        {
            var others = Array.FindAll(_byPartition.GetValueOrDefault(queue.Group, []), other => other != queue);
            if (others.Length > 0)
            {
                _byPartition[queue.Group] = others;
            }
            else
            {
                _byPartition.TryRemove(queue.Group, out _);
            }
        }
    }

    /// <summary>Forgets a queue that has no files.</summary>
    public void CloseIfEmpty(QueueSpill queue)
    {
        lock (queue.Lock)
        {
            if (queue.Files.IsEmpty)
            {
                Close(queue);
            }
        }
    }

    private void Write(QueueSpill queue, SpillChunk chunk)
    {
        var preceding = queue.CountUpTo(chunk.First);
        var file = preceding > 0 ? queue.Files[preceding - 1] : null;
        var use = FileUse.Write;
        if (file is null || !file.Fits(chunk))
        {
            disk.CreateDirectory(Timetables.Folder);
            file = new SpillFile($"{Timetables.Folder}/records-{Interlocked.Increment(ref _fileCount)}", chunk.First);
            use = FileUse.Create;

            // Listed before it is written, so that it is deleted also if the write fails.
            queue.Files = queue.Files.Insert(preceding, file);
        }

        try
        {
            using var opened = disk.Open(file.Path, use);
            opened.WriteAt(file.Length, chunk.Bytes.Span);
        }
        catch (Exception)
        {
            Delete(queue, file, long.MaxValue);
            throw;
        }

        var indexBytes = file.IndexBytes;
        file.Append(chunk);
        Interlocked.Add(ref _diskBytes, chunk.Bytes.Length);
        Interlocked.Add(ref _indexBytes, file.IndexBytes - indexBytes);
    }
}
