using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Links.Local;

/// <summary>
/// Asks this cluster's leaders what local applications use, which the metadata does not show. A call throws a transient
/// <see cref="BrokerException"/> if a leader does not answer. Thread safe.
/// </summary>
internal sealed class LocalLeaders(ClientServices services)
{
    public static readonly PeerCall<LeaderRequest, LeaderResponse> Call = new(LinkHost.LeaderKind);

    private const int RequestsMax = 16;
    private const int GroupsPerRequest = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Fails with TopicAlreadyExists if the topic was ever written to.</summary>
    public Task RequireUnusedAsync(TopicInfo topic, CancellationToken cancellationToken) =>
        AskAllAsync(topic, LeaderAction.RequireUnused, linkId: 0, cancellationToken);

    /// <inheritdoc cref="PartitionMirror.Claim"/>
    public Task ClaimAsync(TopicInfo topic, CancellationToken cancellationToken) =>
        AskAllAsync(topic, LeaderAction.Claim, linkId: 0, cancellationToken);

    public Task<List<LocalName>> ListGroupsAsync(long linkId, CancellationToken cancellationToken) =>
        ListAsync(InternalTopics.Groups, LeaderAction.ListGroups, linkId, cancellationToken);

    public Task<List<LocalName>> ListTransactionalIdsAsync(CancellationToken cancellationToken) =>
        ListAsync(InternalTopics.Transactions, LeaderAction.ListTransactionalIds, linkId: 0, cancellationToken);

    /// <summary>The committed offsets in a link's topics, without their metadata.</summary>
    public async Task<List<ExportedOffset>> ListOffsetsAsync(long linkId, CancellationToken cancellationToken)
    {
        var coordinators = FindInternal(InternalTopics.Groups);
        var answers = await AskAllAsync(coordinators, LeaderAction.ListOffsets, linkId, cancellationToken);
        return [.. answers.SelectMany(static answer => answer.Offsets)];
    }

    /// <summary>Removes those of the groups that have only a link's offsets, and are past their retention.</summary>
    public async Task ForgetGroupsAsync(long linkId, IEnumerable<string> groups, CancellationToken cancellationToken)
    {
        var coordinators = FindInternal(InternalTopics.Groups);
        foreach (var ofCoordinator in groups.GroupBy(group => coordinators!.CoordinatorOf(group)))
        {
            var request = new LeaderRequest(ofCoordinator.Key.Group, LeaderAction.ForgetGroups, linkId);
            foreach (var names in ofCoordinator.Chunk(GroupsPerRequest))
            {
                await AskAsync(ofCoordinator.Key, request with { Groups = names }, cancellationToken);
            }
        }
    }

    /// <summary>Answers another broker.</summary>
    public async Task<LeaderResponse> AnswerAsync(LeaderRequest request)
    {
        try
        {
            return await ServeAsync(request);
        }
        catch (BrokerException error)
        {
            return new(error.Code, error.Message, []);
        }
    }

    private static LocalName Describe(ConsumerGroup group, MetadataSnapshot snapshot, LinkInfo? link)
    {
        var subscribed = group.Members.Values.SelectMany(static member => member.Info.Subscription.Topics);
        return new(
            group.Name,
            group.Topics.Values.Any(topic => IsLinked(topic.Name) && topic.Partitions.Any(static one => one.IsCopied)),
            group.Topics.Keys.Concat(subscribed).Any(topic => snapshot.Topics.ContainsKey(topic) && !IsLinked(topic)));

        bool IsLinked(string topic) => link?.Mirrors.ContainsKey(topic) == true;
    }

    private void Forget(GroupCoordinator coordinator, IReadOnlyList<string> names, LinkInfo? link, Proposal proposal)
    {
        var cutoffMs = services.Clock.ConfirmedMs - (long)services.Options.Groups.OffsetsRetention.TotalMilliseconds;
        foreach (var name in names)
        {
            if (coordinator.Groups.TryGetValue(name, out var group)
                && group is { Members.Count: 0, IsPaused: false }
                && group.UsedAt <= cutoffMs
                && group.Topics.Values.All(IsOnlyCopied))
            {
                coordinator.Propose(new ForgetCommand(name, group.UsedAt));
            }
        }

        proposal.Complete();

        bool IsOnlyCopied(GroupTopic topic) =>
            link?.Mirrors.GetValueOrDefault(topic.Name)?.State == MirrorState.Copying
            && topic.Partitions.All(static one => one.IsCopied || one.Offset == GroupPartition.NoOffset);
    }

    private TopicInfo? FindInternal(string name) =>
        services.Metadata.Snapshot.Topics.GetValueOrDefault(name) is { IsInternal: true } topic ? topic : null;

    private async Task<List<LocalName>> ListAsync(
        string topic, LeaderAction action, long linkId, CancellationToken cancellationToken)
    {
        var answers = await AskAllAsync(FindInternal(topic), action, linkId, cancellationToken);
        return [.. answers.SelectMany(static answer => answer.Names)];
    }

    private async Task<List<LeaderResponse>> AskAllAsync(
        TopicInfo? topic, LeaderAction action, long linkId, CancellationToken cancellationToken)
    {
        List<LeaderResponse> responses = [];
        foreach (var part in (topic?.Partitions ?? []).Chunk(RequestsMax))
        {
            var answers = part.Select(one => AskAsync(one, new(one.Group, action, linkId), cancellationToken));
            responses.AddRange(await Task.WhenAll(answers));
        }

        return responses;
    }

    private async Task<LeaderResponse> AskAsync(
        PartitionInfo partition, LeaderRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var call = services.LeaderPaths.For(Call, ServeAsync, Timeout);
            var answer = await call.AskAsync(partition.Group, request, cancellationToken);
            return answer.Error == ErrorCode.None ? answer : throw new BrokerException(answer.Error, answer.Message);
        }
        catch (PeerUnavailableException)
        {
            throw new BrokerException(ErrorCode.LeaderNotAvailable, $"The leader of {partition} is down.");
        }
    }

    private async Task<LeaderResponse> ServeAsync(LeaderRequest request)
    {
        var snapshot = services.Metadata.Snapshot;
        var partition = snapshot.ByGroup.GetValueOrDefault(request.Group)
            ?? throw new BrokerException(ErrorCode.MetadataNotAvailable, "A topic was just created or deleted.");
        var link = LinkRules.Find(snapshot, request.LinkId);
        if (request.Action == LeaderAction.ListOffsets)
        {
            var all = await services.AskLeaderAsync(partition, static (GroupCoordinator one) => one.ExportOffsets());
            var linked = all.Where(offset => link?.Mirrors.ContainsKey(offset.Topic) == true);
            return new(ErrorCode.None, "", []) { Offsets = [.. linked.Select(one => one with { Metadata = "" })] };
        }

        var names = request.Action switch
        {
            LeaderAction.RequireUnused => services.AskLeaderAsync<Partition, LocalName[]>(
                partition, static one => one.Mirror.RefuseClaim() is { } refusal ? throw refusal : []),
            LeaderAction.Claim => services.AskLeaderAsync<Partition, LocalName[]>(
                partition, static _ => [], static (one, proposal) => one.Mirror.Claim(proposal)),
            LeaderAction.ListGroups => services.AskLeaderAsync<GroupCoordinator, LocalName[]>(
                partition, one => [.. one.Groups.Values.Select(group => Describe(group, snapshot, link))]),
            LeaderAction.ForgetGroups => services.AskLeaderAsync<GroupCoordinator, LocalName[]>(
                partition, static _ => [], (one, proposal) => Forget(one, request.Groups, link, proposal)),
            _ => services.AskLeaderAsync<TransactionCoordinator, LocalName[]>(
                partition,
                static one => [.. one.Table.Ids.Values.Select(id => new LocalName(id.Id, false, id.Last.IsCommitted))]),
        };
        return new(ErrorCode.None, "", await names);
    }
}
