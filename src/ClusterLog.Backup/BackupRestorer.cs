using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Backup;

/// <summary>Restores a backup. The cluster holds all progress, so running it again resumes it.</summary>
internal sealed class BackupRestorer(ClusterAccess access, BackupRepository repository, BackupRun run)
{
    private const int RequestBytes = 1 << 20;

    /// <summary>Brokers refuse a request with a list of more than 10,000 entries.</summary>
    private const int RequestBatchesMax = 8_192;

    private readonly CoordinatorClient _anyBroker = new(access, string.Empty);
    private readonly SchemaBackup _schemas = new(access);

    /// <summary>Makes the records age from when they were first appended, not from the restore.</summary>
    public bool KeepsAges { get; init; }

    /// <summary>Returns what it left out, as sentences.</summary>
    /// <param name="newName">For a manifest that is reduced to one topic; null restores a whole cluster.</param>
    public async Task<IReadOnlyList<string>> RestoreAsync(
        BackupManifest manifest, string? newName, int replicas, CancellationToken cancellationToken)
    {
        var target = await _anyBroker.CallAsync<ExportClusterRequest, ExportClusterResponse>(new(), cancellationToken);
        if (repository.Cipher is not null && !target.IsEncrypted)
        {
            run.Warn("The backup is encrypted, but this cluster stores its data unencrypted.");
        }

        await repository.VerifyAsync(manifest, run, cancellationToken);
        var schemas = await SelectSchemasAsync(manifest, newName, cancellationToken);
        run.Begin("Restoring", manifest.Partitions.Sum(static partition => partition.End - partition.Start));
        var request = new RestoreClusterRequest(IdOf(manifest, newName), new(manifest.Metadata), [.. manifest.TopicNames()], newName ?? "", replicas, Finish: false);
        request = request with { RestoresSchemas = schemas is not null, Ends = [.. manifest.Ends()] };
        RestoreClusterResponse begun;
        do
        {
            begun = await _anyBroker.CallAsync<RestoreClusterRequest, RestoreClusterResponse>(request, cancellationToken);
        }
        while (begun.Pending > 0);

        var conflicts = schemas is null ? [] : await _schemas.RestoreAsync(schemas, cancellationToken);
        var busyGroups = new ConcurrentQueue<string>();
        var topics = begun.Topics.ToDictionary(static topic => topic.Name);
        var offsets = manifest.Offsets.Select(one => one with { Topic = newName ?? one.Topic, TopicCreatedAt = topics[newName ?? one.Topic].CreatedAt });

        // Restoring one topic must not pause a group that exists for other topics.
        offsets = newName is null ? offsets : offsets.Select(static one => one with { IsPaused = false });
        await BackupRun.CallEachAsync(
            offsets.GroupBy(static one => one.Group),
            (group, token) => ImportAsync(group, newName is null ? null : busyGroups, token),
            cancellationToken);
        await run.ForEachAsync(manifest.Partitions, (one, token) => ImportAsync(one, topics[newName ?? one.Topic], begun.MetadataVersion, token), cancellationToken);
        await _anyBroker.CallAsync<RestoreClusterRequest, RestoreClusterResponse>(request with { Finish = true }, cancellationToken);
        return [.. busyGroups.Order(StringComparer.Ordinal), .. conflicts, .. begun.Warnings];
    }

    // One topic may go into a cluster that has its own schemas. Its conflicts are then only reported.
    private async Task<SchemaArchive?> SelectSchemasAsync(
        BackupManifest manifest, string? newName, CancellationToken cancellationToken)
    {
        if (manifest.Schemas is null)
        {
            return null;
        }

        var all = SchemaBackup.Decode(manifest.Schemas);
        if (newName is not null)
        {
            return SchemaBackup.OfTopic(all, manifest.TopicNames().Single(), newName);
        }

        await _schemas.RequireFreeIdsAsync(all, cancellationToken);
        return all;
    }

    // Every backup has its own version of the metadata.
    private static long IdOf(BackupManifest manifest, string? newName) =>
        (BitConverter.ToInt64(SHA256.HashData([.. manifest.Metadata, .. Encoding.UTF8.GetBytes(string.Join('/', [newName, .. manifest.TopicNames()]))])) >>> 1) | 1;

    /// <param name="omissions">Gets a group that has members; if null, such a group fails the restore.</param>
    private async ValueTask ImportAsync(
        IGrouping<string, ExportedOffset> group,
        ConcurrentQueue<string>? omissions,
        CancellationToken cancellationToken)
    {
        try
        {
            await new CoordinatorClient(access, group.Key).CallAsync<ImportOffsetsRequest, ImportOffsetsResponse>(new([.. group]), cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.GroupNotEmpty && omissions is not null)
        {
            omissions.Enqueue($"Group '{group.Key}' has members, so its offsets are not restored.");
        }
    }

    private async ValueTask ImportAsync(BackupPartition partition, ExportedTopic topic, long version, CancellationToken cancellationToken)
    {
        var leader = new CoordinatorClient(access, topic.Name);
        var (batches, bytes, next) = (new List<ReadOnlySequence<byte>>(), 0L, 0L);
        await SendAsync([]);
        await foreach (var batch in ReadAsync(partition, next, cancellationToken))
        {
            if ((bytes > 0 && bytes + batch.Length > RequestBytes) || batches.Count == RequestBatchesMax)
            {
                await SendAsync([]);
            }

            batches.Add(new(batch));
            bytes += batch.Length;
        }

        await SendAsync([]);
        await SendAsync(partition.State);
        if (next != partition.End)
        {
            throw new ClusterLogException(ErrorCode.OffsetOutOfRange, $"{topic.Name}/{partition.Partition} ends at {next} instead of {partition.End}. Run the restore again.");
        }

        async Task SendAsync(byte[] state)
        {
            var request = new ImportPartitionRequest(
                topic.Name, partition.Partition, topic.Id, version, batches, new(state), partition.SortedFrom);
            var response = await CallAsync(leader, request with { KeepsAges = KeepsAges }, cancellationToken);
            run.Advance(Math.Max(0, response.NextOffset - Math.Max(next, partition.Start)), bytes);
            (batches, bytes, next) = ([], 0, response.NextOffset);
        }
    }

    // Backpressure has no time limit: a slow object store slows the restore down, but does not fail it.
    private async Task<ImportPartitionResponse> CallAsync(
        CoordinatorClient leader, ImportPartitionRequest request, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await leader.CallAsync<ImportPartitionRequest, ImportPartitionResponse>(
                    request, cancellationToken);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.TooManyRequests)
            {
                run.Warn($"Still waiting: {error.Message} If this lasts, see the broker's log.");
            }
        }
    }

    private async IAsyncEnumerable<byte[]> ReadAsync(BackupPartition partition, long next, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var from = Math.Max(next, partition.Start);
        foreach (var segment in partition.Segments.Where(segment => segment.End > from))
        {
            await foreach (var entry in (await repository.OpenAsync(segment, cancellationToken)).ReadAllAsync(cancellationToken).Where(entry => entry.NextOffset > from))
            {
                while (next < Math.Min(entry.BaseOffset, partition.Start))
                {
                    yield return Fill(ref next, entry.BaseOffset);
                }

                next = entry.NextOffset;
                yield return entry.Payload.ToArray();
            }
        }

        while (next < partition.Start)
        {
            yield return Fill(ref next, partition.Start);
        }
    }

    // Empty batches take the offsets below the start, until the imported state trims them.
    private static byte[] Fill(ref long next, long end)
    {
        var header = new RecordBatchHeader { BaseOffset = next, LastOffsetDelta = (int)Math.Min(end - next, int.MaxValue) - 1 };
        next = header.NextOffset;
        return TransactionMarker.Empty(header);
    }
}
