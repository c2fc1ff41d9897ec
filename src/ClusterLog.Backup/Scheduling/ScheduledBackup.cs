using System.Security.Cryptography;
using System.Text;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Threads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Backup.Scheduling;

/// <summary>One scheduled run: checks the location, creates the period's backup unless it exists, and prunes.</summary>
internal sealed class ScheduledBackup(SchedulerOptions options, IBackupHost host, ClusterAccess access, ILogger logger)
{
    /// <summary>Holds a random id, which tells the location from an empty mount point or another disk.</summary>
    public const string LocationFile = "location.id";

    private const int Transfers = 2;
    private const int ErrorLengthMax = 1000;

    private readonly BlockingCalls<BackupRepository> _opening = new(threadsMax: 1);

    /// <summary>Returns the state after the run, with any failure in it. Only a cancellation throws.</summary>
    public async Task<ScheduleState> RunAsync(
        ScheduleState state, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var (isPruning, run) = (false, new BackupRun(Transfers, logger.BackupWarning));
        await using var recorder =
            new BackupRecorder(access, run, options.Location, (options.BrokerId, options.Schedule.Interval));
        try
        {
            logger.BackupStarting(options.Location);

            // It reads the key file, whose mount may hang.
            using var repository = await _opening.RunAsync(options.Location, host.OpenRepository, cancellationToken);
            var locationId = await IdentifyLocationAsync(repository, state, cancellationToken);
            var writer = new BackupWriter(access, repository, run) { ScheduledAt = now };
            var summary = await FindCurrentAsync(repository, state.ClusterId, now, cancellationToken)
                ?? await writer.CreateAsync(isFull: false, cancellationToken);
            recorder.Succeeded(summary);
            logger.BackupComplete(summary.Id, summary.SizeBytes, summary.NewBytes);
            var good = new GoodBackup(summary.Id, summary.ScheduledAt!.Value, summary.SizeBytes, summary.KeyId ?? "");
            state = state with { Location = options.Location, LocationId = locationId, LastGood = good };

            isPruning = true;
            var (deleted, freedBytes) = await new BackupPruner(repository, logger.BackupWarning)
                .PruneAsync(options.Keep, state.ClusterId, cancellationToken);
            if (deleted.Length > 0)
            {
                logger.BackupsPruned(deleted.Length, freedBytes);
            }

            return new(state.ClusterId, options.Schedule, options.Location, locationId, good);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // No failure of a backup may stop the broker. The state reports it.
            var reason = isPruning ? $"Old backups were not pruned: {error.Message}" : error.Message;
            recorder.Failed(reason);
            logger.BackupFailed(state.LastGood?.Id ?? "none", reason);
            return state with
            {
                Runner = 0,
                Failures = state.Failures + 1,
                FailedBrokers = [.. (state.FailedBrokers ?? []).Where(id => id != options.BrokerId), options.BrokerId],
                Error = $"Broker {options.BrokerId}: {reason[..Math.Min(reason.Length, ErrorLengthMax)]}",
            };
        }
    }

    private async Task<string> IdentifyLocationAsync(
        BackupRepository repository, ScheduleState state, CancellationToken cancellationToken)
    {
        var found = await repository.ReadIdAsync(LocationFile, cancellationToken);
        if (state.Location == options.Location && state.LocationId is { } expected && found != expected)
        {
            throw new IOException(
                $"{repository.Store} is not the location of the earlier backups: {LocationFile} should hold "
                + $"{expected}, but {(found is null ? "is missing" : $"holds {found}")}. "
                + "Check that it is mounted on every broker. "
                + "If it was emptied on purpose, write that id to the file.");
        }

        if (found is null)
        {
            found = RandomNumberGenerator.GetHexString(ClusterIdentity.IdLength, lowercase: true);
            await repository.PutAsync(LocationFile, Encoding.ASCII.GetBytes(found + "\n"), cancellationToken);
        }

        return found;
    }

    // The previous runner may have stopped between writing the manifest and updating the state.
    private async Task<BackupSummary?> FindCurrentAsync(
        BackupRepository repository, string clusterId, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var all = await repository.ListWithClustersAsync(cancellationToken);
        if (all.FindLast(one => one.ClusterId == clusterId) is not { ManifestBytes: { } bytes } newest)
        {
            return null;
        }

        try
        {
            var summary = (await repository.LoadAsync(newest.Id, bytes, cancellationToken)).ReadSummary();
            return options.Schedule.IsDue(summary.ScheduledAt, now) ? null : summary;
        }
        catch (InvalidDataException error)
        {
            logger.BackupWarning(error.Message);
            return null;
        }
    }
}
