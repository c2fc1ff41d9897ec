using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Backup;

/// <summary>Copies the records of one partition that the repository lacks.</summary>
internal sealed class PartitionBackup(
    SourcePartition source, BackupRepository repository, string clusterId, string backupId, BackupRun run)
{
    /// <summary>The most that an interruption loses of a partition.</summary>
    private const int SegmentBytes = 64 << 20;
    private const int ReadBytes = 1 << 20;

    private readonly long[] _open = [.. source.End.Open];

    // Changes after replicas have diverged, so that no earlier segment is reused. Otherwise 0.
    private readonly uint _divergence = source.End.State.IsEmpty ? 0 : Crc32C.Compute(source.End.State.ToArray());
    private long _next = source.Progress.Position;
    private uint _fingerprint;

    // How many bounds in _open have been passed: odd inside an open transaction.
    private int _openPassed;

    public async Task<BackupPartition> CopyAsync(SegmentCatalog catalog, CancellationToken cancellationToken)
    {
        var (start, end) = (_next, source.End.Position);
        var stable = _open.FirstOrDefault(end);
        var keyId = ManifestFile.KeyIdOf(repository.Cipher);
        var folder = SegmentCatalog.FolderOf(source.Topic.Id, source.Number, keyId, clusterId);
        var (series, segments) = catalog.Find(folder, start, stable);
        if (segments is [.., var last] && await ContinuesAsync(last, cancellationToken))
        {
            run.Advance((_next = last.End) - start, 0);
        }
        else
        {
            (series, segments) = (backupId, []);
        }

        while (_next < end)
        {
            var (first, key) = (_next, SegmentCatalog.KeyOf(folder, series!, _next, backupId));
            var entries = ReadAsync(first < stable ? stable : end, cancellationToken);
            await repository.RequireStartedAsync(backupId, clusterId, cancellationToken);
            var written = await SegmentObjectWriter.WriteAsync(repository.Store, key, entries, repository.Cipher, cancellationToken);
            segments.Add(new(key, first, _next, written.SizeBytes, written.Checksum, _fingerprint));

            // Fails unless the hold has lasted, and thus nothing was compacted away.
            await source.RunAsync(ExportStep.Renew, cancellationToken);

            // A segment that omits an open transaction is wrong for later backups.
            if (first < stable)
            {
                await repository.RequireStartedAsync(backupId, clusterId, cancellationToken);
                await repository.PutAsync(SegmentCatalog.ReceiptOf(segments[^1]), [], cancellationToken);
            }
        }

        await source.RunAsync(ExportStep.Release, cancellationToken);
        return new(source.Topic.Name, source.Number, start, end, source.End.SortedFrom, source.Progress.State.ToArray(), segments);
    }

    // Not if a tombstone may have come and gone since, or if the log has lost records and reused their offsets.
    private async Task<bool> ContinuesAsync(BackupSegment last, CancellationToken cancellationToken) =>
        source.End.Horizon <= last.End
        && RecordBatchHeader.TryRead((await source.ReadAsync(last.End - 1, 1, cancellationToken))[0].ToArray(), out var header)
        && FingerprintOf(header) == last.Fingerprint;

    private async IAsyncEnumerable<LogEntry> ReadAsync(long end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var bytes = 0L; _next < end && bytes < SegmentBytes;)
        {
            foreach (var batch in (await source.ReadAsync(_next, ReadBytes, cancellationToken)).TakeWhile(_ => _next < end))
            {
                bytes += batch.Length;
                yield return Take(batch.IsSingleSegment ? batch.First : batch.ToArray());
            }
        }
    }

    private LogEntry Take(ReadOnlyMemory<byte> batch)
    {
        if (!RecordBatchValidator.ValidateStored(batch.Span).IsValid || !RecordBatchHeader.TryRead(batch.Span, out var header)
            || header.BaseOffset > _next || header.NextOffset <= _next || header.NextOffset > source.End.Position)
        {
            throw new ClusterLogException(ErrorCode.CorruptBatch, $"The broker sent an invalid batch for offset {_next} of {source.Topic.Name}/{source.Number}.");
        }

        run.Advance(header.NextOffset - _next, batch.Length);
        (_next, _fingerprint) = (header.NextOffset, FingerprintOf(header));
        while (_openPassed < _open.Length && _open[_openPassed] <= header.BaseOffset)
        {
            _openPassed++;
        }

        var stored = batch;
        if (int.IsOddInteger(_openPassed))
        {
            stored = TransactionMarker.HoleFor(batch.Span);
        }
        else
        {
            RequireNative(header, source);
        }

        return new(default, new(header.Term), EntryKind.Data, header.BaseOffset, header.OffsetCount, header.MaxTimestamp, stored);
    }

    /// <summary>Restores take only native batches. The broker converts every Kafka batch that it can read.</summary>
    public static void RequireNative(in RecordBatchHeader header, SourcePartition source)
    {
        if (header.Attributes.IsKafka)
        {
            throw new ClusterLogException(
                ErrorCode.CorruptBatch,
                $"The batch at offset {header.BaseOffset} of {source.Topic.Name}/{source.Number} cannot be backed up: "
                + "the broker could not convert its corrupt records from Kafka's format.");
        }
    }

    // Only fields that compaction keeps.
    private uint FingerprintOf(in RecordBatchHeader header) => _divergence ^ Crc32C.Compute(
        MemoryMarshal.AsBytes<long>([header.BaseOffset, header.NextOffset, (long)header.Term, header.MaxTimestamp, header.ProducerId, header.BaseSequence]));
}
