using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Administration;

/// <summary>Counts the dead letters of consumer groups.</summary>
internal sealed class GroupLetterCollector(ClusterAccess access)
{
    private const int ConcurrentGroupsMax = 16;

    public async Task<IReadOnlyList<GroupDeadLetterSummary>> CollectAsync(CancellationToken cancellationToken)
    {
        var request = new ListGroupsRequest { WantsLetterGroups = true };
        var listed = await access.RetryAsync(
            token => access.CallAnyOnceAsync<ListGroupsRequest, ListGroupsResponse>(request, token), cancellationToken)
            .ConfigureAwait(false);
        if (listed.LetterGroups.Count == 0)
        {
            return [];
        }

        var groups = await access.RetryAsync(new GroupCollector(access).CollectAsync, cancellationToken)
            .ConfigureAwait(false);
        var existing = groups.Select(static group => group.Name).ToHashSet();
        List<GroupDeadLetterSummary> summaries = [];
        foreach (var chunk in listed.LetterGroups.Chunk(ConcurrentGroupsMax))
        {
            var counts = await Task.WhenAll(chunk.Select(name => TryCountAsync(name, cancellationToken)))
                .ConfigureAwait(false);
            summaries.AddRange(counts.OfType<GroupDeadLetterSummary>());
        }

        // Without letters, the topic is more likely a subscription's than a deleted group's.
        return summaries.FindAll(
            summary => existing.Contains(summary.Group) || summary.Count > 0 || summary.Unhandled > 0);
    }

    /// <exception cref="ClusterLogException">UnknownTopic: the group has no dead-letter topic.</exception>
    public async Task<GroupDeadLetterSummary> CountAsync(string group, CancellationToken cancellationToken)
    {
        var count = await new WaitingLetters(access, GroupLetters.SourceOf(group)).CountAllAsync(cancellationToken)
            .ConfigureAwait(false);
        var unhandled = 0L;
        var queue = GroupLetters.QueueOf(group);
        if (await TopicProbe.IsVisibleAsync(access, queue, cancellationToken).ConfigureAwait(false)
            && await TopicProbe.HoldsRedrivenAsync(access, queue, cancellationToken).ConfigureAwait(false))
        {
            unhandled = await CountUnhandledAsync(queue, cancellationToken).ConfigureAwait(false);
        }

        return new(group, GroupLetters.TopicOf(group), count, unhandled);
    }

    /// <summary>The group of this name if it has a dead-letter topic and no subscription has the name.</summary>
    public async Task<string> FindSourceAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await new SubscriptionLookup(access).FindAsync(name, cancellationToken).ConfigureAwait(false);
            return name;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownSubscription)
        {
            var groups = await CollectAsync(cancellationToken).ConfigureAwait(false);
            if (!groups.Any(group => group.Group == name))
            {
                throw;
            }

            return GroupLetters.SourceOf(name);
        }
    }

    private async Task<long> CountUnhandledAsync(string queue, CancellationToken cancellationToken)
    {
        try
        {
            var depth = await new QueueCounter(access).CountAsync(queue, cancellationToken).ConfigureAwait(false);
            return depth.Ready + depth.Delayed + depth.Retrying + depth.InFlight;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownSubscription or ErrorCode.AccessDenied)
        {
            // The letters are still worth showing to a caller who cannot see the queue.
            return 0;
        }
    }

    /// <summary>Null if the topic was deleted meanwhile, or the cluster is too old to know a group's letters.</summary>
    private async Task<GroupDeadLetterSummary?> TryCountAsync(string group, CancellationToken cancellationToken)
    {
        try
        {
            return await CountAsync(group, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownTopic or ErrorCode.FeatureLevelTooLow
            or ErrorCode.UnknownApi or ErrorCode.UnknownSubscription or ErrorCode.AccessDenied)
        {
            // An older broker takes the name for a subscription's, which it does not know or denies.
            return null;
        }
    }
}
