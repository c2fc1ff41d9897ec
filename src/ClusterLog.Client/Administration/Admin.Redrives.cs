using ClusterLog.Client.Administration;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Redrives;

namespace ClusterLog.Client;

/// <content>Redriving dead letters.</content>
public sealed partial class Admin
{
    /// <summary>Redrive jobs, which run in the brokers.</summary>
    public RedriveAdmin Redrives => new(_access, this);

    /// <summary>
    /// Redelivers a subscription's dead letters as if the records had never failed, and waits for the redrive to
    /// finish. Covers the dead letters that exist when it starts, oldest first. If it is interrupted, no record is
    /// lost, but one may be delivered an extra time.
    /// </summary>
    /// <remarks>
    /// It starts a job in the brokers, which continues if this process dies. It runs in this process instead with
    /// <see cref="RedriveOptions.Where"/>, below feature level 22, and if the brokers cannot act as the caller.
    /// </remarks>
    /// <param name="subscription">The subscription's name, or <see cref="DeadLetters.OfGroup"/>.</param>
    /// <param name="options">The dead letters to redrive and the rate limit; default all dead letters.</param>
    /// <param name="cancellationToken">Stops the redrive after its current batch.</param>
    /// <exception cref="ClusterLogException">
    /// See <see cref="ReadDeadLettersAsync"/>. Also thrown if the job fails or another caller cancels it.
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
        var topics = await waiting.FindAsync(forRemoval: false, cancellationToken).ConfigureAwait(false);
        return await waiting.CountHeldAsync(topics ?? [], cancellationToken).ConfigureAwait(false);
    }
}
