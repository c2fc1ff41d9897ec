using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Checking;

/// <summary>Reports what a link would not carry over. It opens its own connections, and changes nothing.</summary>
internal sealed class LinkCheck(SourceContext context, LinkInfo? existing, ILinkSource source)
{
    /// <summary>Two steps read the source in turn, and both must fit the limit of the whole check.</summary>
    private static readonly TimeSpan StepTimeout = LinkLimits.CheckTimeout * 0.45;

    public async Task<IReadOnlyList<LinkFinding>> RunAsync(
        IReadOnlyList<StateKind> kinds, CancellationToken cancellationToken)
    {
        SourceCluster? described = null;
        var failure = await RunStepAsync(
            "source", "source", async (_, token) => described = await source.DescribeAsync(token), cancellationToken);
        if (described is not { } cluster)
        {
            return failure;
        }

        var refusal = cluster.IsSelf ? SourceIdentity.IsSelf
            : existing is null ? null
            : SourceIdentity.FindOtherCluster(existing, cluster.Id);
        if (refusal is not null)
        {
            return [new(FindingSeverity.Error, "source", "", refusal)];
        }

        var target = new TargetCheck(context, existing, cluster);
        var local = await RunStepAsync("topic", "local topics", target.CheckLocalTopicsAsync, cancellationToken);
        var probe = new ReadProbe(source, context.Services.Time, target.Copied);
        var late = new LateRecords(source, existing, cluster);
        var steps = await Task.WhenAll(
        [
            RunStepAsync("source", "topics' records", probe.RunAsync, cancellationToken),
            RunStepAsync("source", "promoted topics' ends", late.CheckAsync, cancellationToken),
            RunStepAsync(
                "source",
                "source's users and transactions",
                (found, token) => source.InspectAsync(cluster, found, token),
                cancellationToken),
            .. kinds.Select(kind => RunStepAsync(
                kind.Kind,
                kind.Subject,
                (found, token) => kind.Copier.CheckAsync(cluster, existing, found, token),
                cancellationToken)),
        ]);
        var findings = local.Concat(target.Find()).Concat(cluster.Findings);
        return [.. findings.Concat(steps.SelectMany(static found => found)).Distinct()];
    }

    private async Task<IReadOnlyList<LinkFinding>> RunStepAsync(
        string kind,
        string subject,
        Func<ICollection<LinkFinding>, CancellationToken, Task> step,
        CancellationToken cancellationToken)
    {
        var findings = new FindingList(LinkLimits.FindingsMax);
        using var timeout = new CancellationTokenSource(StepTimeout, context.Services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await step(findings, either.Token).WaitAsync(either.Token);
        }
        catch (Exception error) when (error is SourceException or BrokerException)
        {
            findings.Add(new(FindingSeverity.Error, kind, "", $"The {subject} cannot be read. {error.Message}"));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var message = $"The {subject} could not be read within {HumanFormat.ExactDuration(StepTimeout)}.";
            findings.Add(new(FindingSeverity.Error, kind, "", message));
        }

        return findings.Complete();
    }
}
