using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using ClusterLog.Client.Groups.Results;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Storage.Disk;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Client;

/// <summary>
/// Stores each record's result in files exactly once, even across crashes. Each partition has a results file, written
/// with <see cref="AppendAsync"/>, and a position file that tracks which records it contains and its valid length. Pass
/// it to the consumer as <see cref="GroupConsumerOptions.ProcessedIds"/>. Thread safe.
/// </summary>
/// <remarks>
/// <para>
/// Before the group commits an offset, the earlier results are synced to disk, and then the position file. The
/// partition's next owner truncates anything written after that position and receives those records again. So each
/// result is either stored once or its record is still to be delivered. This holds after a killed process or a power
/// loss. It also holds for zombie consumers, which keep running after their session has expired, because only one
/// consumer can have a partition's files open at a time.
/// </para>
/// <para>
/// A handler's other side effects may be repeated after a crash. A reader of files that are still being written may see
/// trailing results that are truncated and rewritten after a crash.
/// </para>
/// <para>
/// Use one directory per group. All members must share it, on one machine or on a shared file system that supports
/// locks. A consumer does not start a partition while another process has its files open. To reprocess records, delete
/// the files.
/// </para>
/// </remarks>
public sealed class ResultFiles : IProcessedIds, IAsyncDisposable
{
    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(50);

    // A consumer that has lost the partition hears of it much sooner.
    private static readonly TimeSpan LaterEpochWaitMax = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<TopicPartition, ResultFile> _files = new();
    private readonly string _directory;
    private readonly TimeProvider _time;
    private volatile IOException? _directoryFailure;

    /// <summary>Creates a store in a directory, creating the directory if necessary.</summary>
    /// <param name="directory">The directory. It gets two files for each partition, such as <c>orders-3.results</c> and
    /// <c>orders-3.position</c>.</param>
    /// <param name="timeProvider">The source of time; default the system clock. Replace it in tests.</param>
    public ResultFiles(string directory, TimeProvider? timeProvider = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        _directory = Path.GetFullPath(directory);
        _time = timeProvider ?? TimeProvider.System;
        DiskSync.CreateDirectory(_directory);
    }

    /// <summary>The fsync call; tests replace it to inject failures.</summary>
    internal Action<SafeFileHandle, string> SyncFile { get; init; } = DiskSync.SyncFile;

    /// <summary>
    /// Appends a record's result to its partition's file. Does nothing if the record already has a result, as when a
    /// handler is retried, or if the partition is no longer assigned to the consumer.
    /// </summary>
    /// <param name="record">The record.</param>
    /// <param name="result">The bytes to append.</param>
    /// <param name="cancellationToken">Cancels the wait for concurrent writes.</param>
    /// <returns>
    /// True if the result was appended. False if the file already has it, or the partition's new owner will write it.
    /// </returns>
    /// <exception cref="InvalidOperationException">The record is not from a consumer that uses this store.</exception>
    /// <exception cref="IOException">
    /// The write failed. The partition accepts no more results until it is assigned again.
    /// </exception>
    public async ValueTask<bool> AppendAsync(
        ConsumedRecord record, ReadOnlyMemory<byte> result, CancellationToken cancellationToken = default)
    {
        if (!_files.TryGetValue(record.Partition, out var file))
        {
            throw new InvalidOperationException(
                $"{record.Partition} was never opened. Pass these result files to its consumer as "
                + $"{nameof(GroupConsumerOptions.ProcessedIds)}.");
        }

        return !TopicIds.Differ(record.TopicId, file.TopicId)
            && await file.AppendAsync(record.Offset, result, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds the result of a record as a line of text; see <see cref="AppendAsync"/>.</summary>
    public ValueTask<bool> AppendLineAsync(ConsumedRecord record, string line, CancellationToken cancellationToken = default) =>
        AppendAsync(record, Encoding.UTF8.GetBytes(line + "\n"), cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">
    /// The partition has results but the group has no committed offset, so they belong to another group or a deleted
    /// topic. Also thrown if a recovery from a lost majority may have reused their offsets for other records.
    /// </exception>
    public async ValueTask OpenAsync(AssignedPartition partition, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(partition);
        cancellationToken.ThrowIfCancellationRequested();
        var path = Path.Combine(_directory, string.Create(CultureInfo.InvariantCulture, $"{partition.Partition.Topic}-{partition.Partition.Partition}"));
        var hasResults = new FileInfo(path + ".results") is { Exists: true, Length: > 0 };
        if (hasResults && !File.Exists(path + ".position"))
        {
            throw new InvalidDataException($"'{path}.position' is missing. Restore it, or move '{path}.results' away.");
        }

        var position = await LockAsync(path, partition, cancellationToken).ConfigureAwait(false);
        if (position.Current.Number > 0 && partition.CommittedOffset is null)
        {
            position.Dispose();
            throw new InvalidOperationException(
                $"'{path}.results' has results for {partition.Partition}, "
                + "but the group has no committed offset for it. "
                + "They belong to another group or a deleted topic. Delete the files, or choose another directory.");
        }

        ResultFile? file = null;
        try
        {
            RequireNoReusedOffsets(path, position.Current, partition);
            position.Recover(hasResults && partition.CommittedOffset?.Value > 0);
            file = new ResultFile(position, path + ".results", partition.Epoch, SyncFile)
            {
                TopicId = partition.TopicId,
                ClusterId = partition.ClusterId,
            };
            SyncDirectory();
            _files[partition.Partition] = file;
        }
        catch
        {
            file?.Dispose();
            position.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public bool Contains(TopicPartition partition, Offset offset) =>
        _files.GetValueOrDefault(partition)?.Contains(offset) ?? false;

    /// <inheritdoc/>
    public ValueTask FlushAsync(TopicPartition partition, Offset next, CancellationToken cancellationToken) =>
        _files.GetValueOrDefault(partition)?.FlushAsync(next, cancellationToken) ?? ValueTask.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask CloseAsync(TopicPartition partition)
    {
        if (_files.TryGetValue(partition, out var file))
        {
            // The closed file stays in the table, so that a later flush still reports its failure.
            await file.CloseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Closes all files. Dispose consumers first.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var partition in _files.Keys)
        {
            await CloseAsync(partition).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A recovery keeps the topic id, and moves the group back to the end of what survived. New records from there on
    /// would be skipped as already processed.
    /// </summary>
    private static void RequireNoReusedOffsets(string path, ResultPosition stored, AssignedPartition partition)
    {
        var isOtherCluster = stored.ClusterId != 0 && partition.ClusterId != 0
            && stored.ClusterId != partition.ClusterId;
        if (isOtherCluster && stored.End > partition.CommittedOffset?.Value)
        {
            throw new InvalidOperationException(
                $"'{path}.results' has results of {partition.Partition} up to offset {stored.End - 1}, but the cluster "
                + $"was recovered since, and offsets from {partition.CommittedOffset} on may hold other records. "
                + "Move the files away, or choose another directory.");
        }
    }

    private async Task<PositionFile> LockAsync(string path, AssignedPartition partition, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        while (true)
        {
            if (PositionFile.TryOpen(path + ".position", SyncFile) is { } position)
            {
                var stored = position.Current;
                var isOtherTopic = TopicIds.Differ(stored.TopicId, partition.TopicId);
                if (!isOtherTopic && stored.Epoch <= partition.Epoch)
                {
                    return position;
                }

                position.Dispose();
                if (isOtherTopic || _time.GetElapsedTime(started) >= LaterEpochWaitMax)
                {
                    throw new InvalidOperationException(
                        $"'{path}.results' belongs to topic id {stored.TopicId} at epoch {stored.Epoch}, and {partition.Partition} has id "
                        + $"{partition.TopicId} at epoch {partition.Epoch}: the topic was created again, or the cluster was rebuilt or "
                        + "restored. Move the files away, or choose another directory.");
                }
            }

            // Somebody who had the partition before is still at it; or has it by now, and this consumer is about to hear of that.
            await Task.Delay(LockInterval, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    private void SyncDirectory()
    {
        if (_directoryFailure is { } failure)
        {
            throw new IOException($"An earlier fsync of '{_directory}' failed: {failure.Message}", failure);
        }

        try
        {
            DiskSync.SyncDirectory(_directory);
        }
        catch (IOException error)
        {
            _directoryFailure = error;
            throw;
        }
    }
}
