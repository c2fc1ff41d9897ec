using System.Text.RegularExpressions;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Amqp.Policies;

/// <summary>
/// Keeps the queues and exchanges of a virtual host in line with its policies. It has no state of its own, and each
/// change is one commit that is conditional on what it was planned on, so any broker can take over at any time.
/// </summary>
internal sealed class PolicyJob(
    ILocalBroker broker, Callers callers, TopologyCache cache, TimeProvider time, ILogger<PolicyJob> logger)
    : IBackgroundJob
{
    private const int ParallelChangesMax = 16;

    private static readonly TimeSpan RetryMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PausePerTarget = TimeSpan.FromMicroseconds(100);

    public string Kind => PolicyEntries.VersionKind;

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        Dictionary<CatalogKey, Target> pending = [];
        CatalogSnapshot? seen = null;
        while (true)
        {
            var (version, catalog) = (broker.Version, broker.Catalog);
            if (PolicySet.Of(catalog, entry.Key.Resource) is not { } policies
                || policies.Version.Version != entry.Version)
            {
                return;
            }

            var planner = new PolicyPlanner(broker, policies);
            var changed = seen is null ? planner.Targets(catalog) : catalog.ChangesSince(seen).Select(one => one.Key);
            foreach (var key in changed)
            {
                pending.Remove(key);
                if (planner.IsTarget(catalog, key))
                {
                    pending[key] = new(key);
                }
            }

            seen = catalog;
            var open = pending.Values.Where(one => !planner.IsMirrored(one.Key)).ToList();
            var writer = new PolicyWriter(broker, callers, cache, entry);
            await Parallel.ForEachAsync(
                open.Where(one => one.RetryAt <= time.GetTimestamp()),
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = ParallelChangesMax,
                    CancellationToken = cancellationToken,
                },
                (target, token) => ReconcileAsync(target, policies, writer, token));

            open.FindAll(static one => one.IsSettled).ForEach(one => pending.Remove(one.Key));
            var isSettled = open.TrueForAll(static one => one.IsSettled);
            if (isSettled && policies.VirtualHost is null)
            {
                await lease.Client.Admin.Catalog.ChangeAsync(
                    [CatalogChange.Delete(entry.Key, entry.Version)], cancellationToken);
                return;
            }

            // A pass looks at every mirrored or postponed target. With thousands, one pass must cover many changes.
            await Task.Delay(PausePerTarget * pending.Count, time, cancellationToken);
            await WaitAsync(version, isSettled ? Timeout.InfiniteTimeSpan : RetryMin, cancellationToken);
        }
    }

    private async ValueTask ReconcileAsync(
        Target target, PolicySet policies, PolicyWriter writer, CancellationToken cancellationToken)
    {
        try
        {
            var planner = new PolicyPlanner(broker, policies);
            if (planner.Plan(broker.Catalog, target.Key) is { } change)
            {
                await writer.ApplyAsync(change, cancellationToken);
            }
            else if (planner.Denied is { } denied)
            {
                Postpone(target, $"The author of policy '{denied.Policy.Name}' was deleted or lacks rights on it.");
            }
            else
            {
                target.IsSettled = true;
            }
        }
        catch (ClusterLogException error)
            when (error.Code is ErrorCode.CatalogConflict or ErrorCode.UnknownSubscription)
        {
            // The target or its policies have changed, so the next pass plans again.
        }
        catch (RegexMatchTimeoutException error)
        {
            Postpone(target, $"The pattern '{error.Pattern}' takes too long to match.");
        }
        catch (Exception error) when (error is ClusterLogException or AmqpException)
        {
            Postpone(target, error.Message);
        }
    }

    private void Postpone(Target target, string reason)
    {
        if (target.Reason != reason)
        {
            logger.PolicyNotApplied(PrintableText.Shorten(target.Key.Resource), PrintableText.ForError(reason));
        }

        target.Reason = reason;
        target.RetryAt = time.GetTimestamp() + (long)(target.Backoff.TotalSeconds * time.TimestampFrequency);
        target.Backoff = target.Backoff < RetryMax / 2 ? target.Backoff * 2 : RetryMax;
    }

    private async Task WaitAsync(long version, TimeSpan waitMax, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(waitMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await broker.WaitForChangeAsync(version, either.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>What is known of one version of a queue's or exchange's entry.</summary>
    private sealed record Target(CatalogKey Key)
    {
        public bool IsSettled { get; set; }

        public long RetryAt { get; set; } = long.MinValue;

        public TimeSpan Backoff { get; set; } = RetryMin;

        public string? Reason { get; set; }
    }
}
