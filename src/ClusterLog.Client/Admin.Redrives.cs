using ClusterLog.Client.Queues;
using ClusterLog.Client.Redrives;

namespace ClusterLog.Client;

/// <content>Redriving dead letters.</content>
public sealed partial class Admin
{
    /// <summary>Redrive jobs, which run in the brokers.</summary>
    public RedriveAdmin Redrives => new(_access, this);

    /// <summary>
    /// Delivers the records of a subscription's dead letters again, as if they had never failed, and waits for the end.
    /// It takes the letters that are there when it begins, oldest first. If it is interrupted, a record may be
    /// delivered once more than it should, and none is lost.
    /// </summary>
    /// <remarks>
    /// It starts a job in the brokers, which continues if this process dies. It runs in this process instead with
    /// <see cref="RedriveOptions.Where"/>, below feature level 22, and if the brokers cannot act as the caller.
    /// </remarks>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">Which letters, and how fast; default all.</param>
    /// <param name="cancellationToken">Ends the redrive after its current batch.</param>
    /// <exception cref="ClusterLogException">
    /// As of <see cref="ReadDeadLettersAsync"/>; or the job has failed, or someone else has cancelled it.
    /// </exception>
    public async Task<RedriveResult> RedriveAsync(
        string subscription, RedriveOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        options ??= new RedriveOptions();
        options.Validate();
        var result = options.HasDelegates
            ? null
            : await new AwaitedRedrive(_access, Redrives).TryRunAsync(subscription, options, cancellationToken)
                .ConfigureAwait(false);
        return result
            ?? await new Redriver(_access, subscription, options).RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Counts the letters that a purge leaves because consumers of a dead-letter queue hold them.</summary>
    internal async Task<long> CountHeldLettersAsync(string subscription, CancellationToken cancellationToken)
    {
        var waiting = new WaitingLetters(_access, subscription);
        var topics = await waiting.FindAsync(cancellationToken).ConfigureAwait(false);
        return await waiting.CountHeldAsync(topics ?? [], cancellationToken).ConfigureAwait(false);
    }
}
