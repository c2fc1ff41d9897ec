using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Redrives;

/// <summary>
/// One broker's run of a redrive job. The work is done by a client that is logged in as the entry's writer. The broker
/// itself records the progress, so a job can still be marked as failed when its user has lost every right.
/// </summary>
internal sealed class SupervisedRedrive(GatewayAccess access, CatalogEntry entry, StoredRedrive job, ILogger logger)
{
    private const int FailureBytesMax = 1_024;
    private const int SaveAttemptsMax = 3;

    private static readonly TimeSpan SaveInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);

    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile StoredRedrive _progress = job with { State = RedriveState.Running, Runs = job.Runs + 1, Gone = 0 };

    private ClientServices Services => access.Services;

    /// <summary>False once the job is cancelled, deleted or taken over.</summary>
    public bool IsWanted(CatalogEntry? current) =>
        StoredRedrive.Of(current) is { State: <= RedriveState.Running } stored
        && stored.StartedMs == job.StartedMs && stored.Runs <= _progress.Runs;

    /// <summary>Ends the run after its current batch.</summary>
    public void Stop() => _stopped.TrySetResult();

    /// <summary>Never fails. A job that is still active afterwards is resumed.</summary>
    /// <param name="aborted">Cancelled when the broker stops.</param>
    public async Task RunAsync(CancellationToken aborted)
    {
        try
        {
            await ProcessAsync(aborted);
        }
        catch (BrokerException error)
        {
            if (error.Code is not (ErrorCode.CatalogConflict or ErrorCode.ShuttingDown))
            {
                logger.RedriveNotSaved(entry.Key.Name, entry.Key.Resource, error.Message);
                await Task.Delay(RetryInterval, Services.Time, aborted)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException) when (aborted.IsCancellationRequested)
        {
            // The next metadata leader resumes the job.
        }
    }

    private async Task ProcessAsync(CancellationToken aborted)
    {
        // The conditional update makes this the only run that may record progress.
        var first = job.State == RedriveState.Cancelling
            ? job with { State = RedriveState.Cancelled }
            : CheckUser(entry, _progress);
        await WriteAsync(entry, first, aborted);
        if (!first.IsActive)
        {
            return;
        }

        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        var work = WorkAsync(stopping.Token, aborted);
        try
        {
            while (await WaitAsync(work, aborted))
            {
                await SaveAsync(aborted);
            }
        }
        finally
        {
            await stopping.CancelAsync();
            await work;
        }

        await SaveAsync(aborted);
    }

    /// <summary>Waits until progress is due to be saved; false once the run has ended or is to stop.</summary>
    private async Task<bool> WaitAsync(Task work, CancellationToken aborted)
    {
        var due = Task.Delay(SaveInterval, Services.Time, aborted);
        return await Task.WhenAny(work, _stopped.Task, due) == due && !aborted.IsCancellationRequested;
    }

    private async Task WorkAsync(CancellationToken stopping, CancellationToken aborted)
    {
        var options = Services.Options;
        try
        {
            await options.RunRedrive!(new RedriveRun(entry.Key.Resource, _progress)
            {
                Address = access.ClientAddress().ToString(),
                ClientName = IPAddress.TryParse(entry.WriterHost, out var host) ? NameFor(host) : "redrive",
                Dialer = access.Dialer,
                IssueTicket = UsesTickets() ? IssueTicket : null,
                FrameBytesMax = options.Limits.FrameBytesMax,
                Clock = Services.Clock,
                Report = progress => _progress = progress,
                TrySaveAsync = () => TrySaveAsync(aborted),
                Stopping = stopping,
                Aborted = aborted,
            });
        }
        catch (Exception error)
        {
            logger.RedriveCrashed(entry.Key.Name, entry.Key.Resource, error);
            _progress = Fail(_progress, ErrorCode.Internal, error.Message);
        }
    }

    private bool IsAnonymous(CatalogEntry written) =>
        Services.Options.Authentication.Mode == AuthenticationMode.Off || written.Writer == SecurityNames.Anonymous;

    /// <summary>An anonymous job needs a ticket too, as proof that its copies may skip validation.</summary>
    private bool UsesTickets() => Services.Options.Authentication.Mode != AuthenticationMode.Off
        && (!IsAnonymous(entry) || Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover);

    /// <summary>A ticket for a deleted account is refused at the login.</summary>
    private string IssueTicket() => Services.Tickets.Issue(new(entry.Writer, FindCredentialVersion(entry) ?? -1));

    /// <summary>Null unless the account is older than the entry: a new user of that name inherits no job.</summary>
    private long? FindCredentialVersion(CatalogEntry written) =>
        Services.Metadata.Snapshot.Security.Users.GetValueOrDefault(written.Writer) is { } account
        && account.CreatedVersion <= written.Version ? account.CredentialVersion : null;

    private async Task<bool> TrySaveAsync(CancellationToken aborted)
    {
        try
        {
            await SaveAsync(aborted);
            return true;
        }
        catch (BrokerException error)
        {
            logger.RedriveNotSaved(entry.Key.Name, entry.Key.Resource, error.Message);
            return false;
        }
    }

    private async Task SaveAsync(CancellationToken aborted)
    {
        for (var attempt = 1; ; attempt++)
        {
            var (current, progress) = (Services.Metadata.Snapshot.Catalog.Find(entry.Key), _progress);
            if (current is null || StoredRedrive.Of(current) is not { IsActive: true } stored
                || (stored.StartedMs, stored.Runs) != (job.StartedMs, progress.Runs))
            {
                return;
            }

            var next = CheckUser(current, progress.IsActive ? progress with { State = stored.State } : progress);
            if ((next.State, next.Redriven, next.Gone) == (stored.State, stored.Redriven, stored.Gone))
            {
                return;
            }

            try
            {
                await WriteAsync(current, next, aborted);
                return;
            }
            catch (BrokerException error) when (error.Code == ErrorCode.CatalogConflict && attempt < SaveAttemptsMax)
            {
                // A cancellation or another save came in between.
            }
        }
    }

    /// <summary>Precedes each write, which would make the entry newer than a re-created account.</summary>
    private StoredRedrive CheckUser(CatalogEntry current, StoredRedrive next) =>
        next.State == RedriveState.Running && !IsAnonymous(current) && FindCredentialVersion(current) is null
            ? Fail(next, ErrorCode.UnknownUser, $"The job's user '{current.Writer}' was deleted.")
            : next;

    private async Task WriteAsync(CatalogEntry current, StoredRedrive next, CancellationToken aborted)
    {
        next = next with
        {
            Failure = ShortText.Cut(next.Failure, FailureBytesMax),
            LastBatch = next.IsActive ? next.LastBatch : [],
        };
        var change = CatalogChange.Put(current with { Value = next.Encode() }, current.Version);
        await Services.MetadataService.CommitAsync(
            new AlterCatalogCommand(SecurityChange.NewId(), [change]), Services.AdminTimeout(0), aborted);
        if (!next.IsActive || current == entry)
        {
            var state = next.State.ToString().ToLowerInvariant();
            logger.RedriveChanged(entry.Key.Name, entry.Key.Resource, next.State, state, next.Redriven);
        }
    }

    private static StoredRedrive Fail(StoredRedrive failed, ErrorCode code, string message) =>
        failed with { State = RedriveState.Failed, Error = code, Failure = message };

    private string NameFor(IPAddress host) => Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Failover
        ? GatewayName.ForRedrive(host)
        : GatewayName.For(host);
}
