using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Administration;

/// <summary>Starts a redrive job and waits for its result, as <see cref="Admin.RedriveAsync"/> reports it.</summary>
internal sealed class AwaitedRedrive(ClusterAccess access, RedriveAdmin jobs)
{
    /// <returns>Null if the brokers cannot run the job, so that the caller has to do the work itself.</returns>
    public async Task<RedriveResult?> TryRunAsync(
        string subscription, RedriveOptions options, CancellationToken cancellationToken)
    {
        RedriveJob job;
        try
        {
            job = await jobs.StartAsync(subscription, options, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code
            is ErrorCode.FeatureLevelTooLow or ErrorCode.UnknownUser or ErrorCode.CatalogFull or ErrorCode.AccessDenied)
        {
            return null;
        }

        try
        {
            job = await jobs.WaitAsync(subscription, job.Id, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!options.OutlivesCaller)
        {
            await StopAsync(job).ConfigureAwait(false);
            throw;
        }

        return job switch
        {
            { State: RedriveState.Completed } => new(job.Redriven, job.Gone) { Held = job.Held },
            { Redriven: 0, Error: { } code } when MayWorkHere(code) => null,
            _ => throw new ClusterLogException(
                job.Error ?? ErrorCode.InvalidArgument,
                job.Failure ?? $"Redrive job {job.Id} was cancelled by {job.User} after {job.Redriven} dead letters.")
            {
                LacksSource = job.LacksSource,
                IsOutcomeUnknown = job.Redriven > 0 || job.Error == ErrorCode.RequestTimedOut,
            },
        };
    }

    /// <summary>ACLs may admit only the caller's own host, and listeners only clients with a certificate.</summary>
    private static bool MayWorkHere(ErrorCode code) =>
        code is ErrorCode.AccessDenied or ErrorCode.AuthenticationFailed or ErrorCode.AuthenticationRequired
        || (ErrorCodes.IsTransient(code) && code != ErrorCode.QueueFull);

    private async Task StopAsync(RedriveJob job)
    {
        using var timeout = new CancellationTokenSource(access.Options.RequestTimeout, access.Time);
        await jobs.CancelAsync(job.Subscription, job.Id, timeout.Token).ConfigureAwait(false);
        await jobs.WaitAsync(job.Subscription, job.Id, timeout.Token).ConfigureAwait(false);
    }
}
