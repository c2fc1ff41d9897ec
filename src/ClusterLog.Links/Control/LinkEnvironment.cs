using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Links;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Control;

/// <summary>What the links of one broker share. Thread safe.</summary>
internal sealed class LinkEnvironment(ClientServices services, ILoggerFactory loggers, LinkTimings timings)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    public ClientServices Services => services;

    public ILoggerFactory Loggers => loggers;

    public LinkTimings Timings => timings;

    public ILogger Logger { get; } = loggers.CreateLogger("ClusterLog.Links.Control");

    public LinkStore Store { get; } = new(services);

    public TimeProvider Time => services.Time;

    public MetadataSnapshot Snapshot => services.Metadata.Snapshot;

    /// <inheritdoc cref="SourceContext.OpenTransport"/>
    public Func<string, int, ISourceTransport>? OpenTransport { get; init; }

    public SourceContext ContextOf(LinkDefinition definition, LinkSecrets secrets) =>
        new(definition, secrets, services) { OpenTransport = OpenTransport };

    /// <summary>The link in a snapshot; null if it was deleted or has another revision.</summary>
    public static LinkInfo? Find(MetadataSnapshot snapshot, LinkInfo link) =>
        snapshot.Links.GetValueOrDefault(link.Name) is { } found
        && found.Id == link.Id && found.Revision == link.Revision
            ? found
            : null;

    /// <summary>Returns at the next metadata change, after the poll interval, or when it is cancelled.</summary>
    public async Task WaitForChangeAsync(MetadataSnapshot seen, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(timings.Poll, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await services.Metadata.WaitForVersionAsync(seen.Version.Next, either.Token)
            .ConfigureAwait(LinkTasks.Quietly | ConfigureAwaitOptions.ForceYielding);
    }

    /// <summary>Returns after the delay, or when it is cancelled.</summary>
    public async Task PauseAsync(TimeSpan delay, CancellationToken cancellationToken) =>
        await Task.Delay(delay, Time, cancellationToken).ConfigureAwait(LinkTasks.Quietly);

    /// <summary>Waits for cancelled work, but not for a source that hangs.</summary>
    public async Task JoinAsync(Task work) => await work.WaitAsync(StopTimeout, Time).ConfigureAwait(LinkTasks.Quietly);

    /// <summary>The text of a failure for the operator. Logs it if it is a defect.</summary>
    public string Explain(LinkInfo link, Exception error)
    {
        if (error is not (SourceException or BrokerException or TimeoutException or OperationCanceledException))
        {
            Logger.StepFailed(error, link.Name);
        }

        return PrintableText.Shorten(error.Message, PrintableText.ErrorLengthMax);
    }
}
