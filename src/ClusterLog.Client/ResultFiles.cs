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
/// Files that hold the result of every record exactly once, whatever crashes: a file for each partition, to which each record's result is
/// added with <see cref="AppendAsync"/>, and beside it one that says which records are in it and up to where it is good. To be given to
/// the consumer as <see cref="GroupConsumerOptions.ProcessedIds"/>. Thread safe.
/// </summary>
/// <remarks>
/// <para>
/// Before the group commits an offset, the results before it are synced, and then the position that counts them. Whoever has the partition
/// next goes on from there: it cuts off what was added after that, and gets those records again. So a result is there once, or its record
/// is still to come; that holds for killed processes, for loss of power, and for consumers that were taken for dead and are not, since
/// only one has a partition's files open at a time.
/// </para>
/// <para>
/// What a handler does besides adding its result, it may do again after a crash. Who reads the files while they are written may see
/// results at their ends that are cut off after a crash, and written again.
/// </para>
/// <para>
/// A directory belongs to one group; all of its members use it, on one machine or on a file system that they share and that has locks.
/// A consumer waits with a partition for as long as another process has its files open. To have records processed again, delete the files.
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

    /// <summary>Keeps results in a directory, which is made if it is not there.</summary>
    /// <param name="directory">The directory. It gets two files for each partition, such as <c>orders-3.results</c> and
    /// <c>orders-3.position</c>.</param>
    /// <param name="timeProvider">The clock; the system's unless a test brings its own.</param>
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
    /// Adds the result of a record to the file of its partition. One for each record: if there is one already, as when a handler is tried
    /// again, or if the partition is not with the consumer any more, nothing is added.
    /// </summary>
    /// <param name="record">The record.</param>
    /// <param name="result">What came of it, as it is to stand in the file.</param>
    /// <param name="cancellationToken">Ends the waiting while others write.</param>
    /// <returns>Whether it was added. If not, the file has it, or gets it from whoever has the partition now.</returns>
    /// <exception cref="InvalidOperationException">The record does not come from a consumer that was given these files.</exception>
    /// <exception cref="IOException">It cannot be written. The partition takes no more results until it is assigned again.</exception>
    public async ValueTask<bool> AppendAsync(
        ConsumedRecord record, ReadOnlyMemory<byte> result, CancellationToken cancellationToken = default)
    {
        if (!_files.TryGetValue(record.Partition, out var file))
        {
            throw new InvalidOperationException(
                $"{record.Partition} was never opened: give these files to its consumer as {nameof(GroupConsumerOptions.ProcessedIds)}.");
        }

        return !TopicIds.Differ(record.TopicId, file.TopicId)
            && await file.AppendAsync(record.Offset, result, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds the result of a record as a line of text; see <see cref="AppendAsync"/>.</summary>
    public ValueTask<bool> AppendLineAsync(ConsumedRecord record, string line, CancellationToken cancellationToken = default) =>
        AppendAsync(record, Encoding.UTF8.GetBytes(line + "\n"), cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">There are results of the partition, and its group has committed nothing: they are
    /// another group's, or of a topic that was deleted. Or a recovery from a lost majority may have given their
    /// offsets to other records.</exception>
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
                $"'{path}.results' has results of {partition.Partition}, and the group has committed no offset of it: they are of another "
                + "group or of a topic that was deleted. Delete the files, or choose another directory.");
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

    /// <summary>Closes all files. Consumers are to be disposed before.</summary>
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
