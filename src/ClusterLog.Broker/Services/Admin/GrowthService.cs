using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Adds partitions to a topic without breaking key order.</summary>
internal sealed class GrowthService(ClientServices services)
{
    /// <summary>Starts the growth, unless the topic has this count. It then completes without the caller.</summary>
    /// <param name="placement">The brokers of each new partition, if the client chooses them.</param>
    /// <param name="choosesScope">See <see cref="AddPartitionsCommand.ChoosesScope"/>.</param>
    public async Task BeginAsync(
        ServiceRequest request,
        string name,
        Guid topicId,
        int partitions,
        int timeoutMs,
        ImmutableArray<ImmutableArray<int>>? placement = null,
        bool force = false,
        bool choosesScope = false)
    {
        request.Access.Topic(name, AclOperation.Alter);
        var snapshot = services.Metadata.Snapshot;
        if (snapshot.Topics.TryGetValue(name, out var topic) && topic.Matches(topicId)
            && topic.Partitions.Length == partitions && services.Metadata.HasCaughtUp)
        {
            return;
        }

        request.AuditChange($"topic:{name}", $"grow the topic to {partitions} partitions{(force ? " (forced)" : "")}");
        services.RequireCaughtUp();
        FeatureGate.Require(FeatureLevel.KeyedGrowth, GrowthRules.Feature, services.Metadata);
        var add = new AddPartitionsCommand(name, partitions, placement ?? [])
        {
            Guard = TopicGuard.Of(name, topicId),
            IsPinned = placement is not null,
            KeepsOrder = true,
            ChoosesScope = choosesScope && services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.ExactGrowth,
        };
        var (timeout, closed) = (services.AdminTimeout(timeoutMs), request.Caller.Closed);
        add = await ResizeCheck.RunAsync(request, add, force);
        await services.MetadataService.ChangeAsync(add, $"Topic '{name}' has {partitions} partitions", timeout, closed);
        await services.MetadataService.WaitForLeadersAsync(name, timeout, closed);
    }

    /// <summary>Waits for a while until all partitions accept records.</summary>
    /// <returns>How many do not, and the <c>compaction.scope</c> of a compacted topic.</returns>
    public async Task<(int Closed, string? Scope)> WaitUntilOpenAsync(
        ServiceRequest request, string name, TimeSpan wait)
    {
        using var timeout = new CancellationTokenSource(wait, services.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, request.Caller.Closed);
        while (true)
        {
            var snapshot = services.Metadata.Snapshot;
            var config = snapshot.Topics.GetValueOrDefault(name)?.Config ?? TopicConfig.Default;
            var closed = config.Splits?.Last.ClosedCount ?? 0;
            if (closed == 0 || waiting.IsCancellationRequested)
            {
                var isCompacted = config.Cleanup.Has(CleanupPolicy.Compact);
                return (closed, isCompacted ? GrowthDescriptors.Scope.Format(config) : null);
            }

            await services.Metadata.WaitForVersionAsync(new(snapshot.Version.Value + 1), waiting.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
