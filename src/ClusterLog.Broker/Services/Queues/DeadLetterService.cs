using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>
/// Counts, lists and removes a subscription's or a group's dead letters in the queues that this broker leads.
/// </summary>
internal sealed class DeadLetterService(ClientServices services)
{
    /// <summary>
    /// Beyond this many queues behind an exchange, a list names only the first and those with letters. A thousand
    /// sources that share an exchange with a thousand queues would not fit into a frame.
    /// </summary>
    private const int ListedPlacesMax = 16;

    private readonly SubscriptionService _subscriptions = new(services);

    /// <summary>
    /// Describes subscriptions, and where their letters wait once every leader is new enough to list them. A list of
    /// all leaves out the buffers of dead-letter exchanges, which are no users' queues.
    /// </summary>
    public async Task<ListedSubscription[]> DescribeAsync(ServiceRequest request, IReadOnlyList<string> names)
    {
        var (listed, isList) = (await _subscriptions.DescribeAsync(request, names), names.Count == 0);
        var (snapshot, countAsync) = (services.Metadata.Snapshot, services.WaitingLetters.NewCounter());
        listed = isList ? Array.FindAll(listed, one => !LetterQueues.IsBuffer(snapshot, one.Name)) : listed;
        for (var i = 0; i < listed.Length && snapshot.FeatureLevel >= FeatureLevel.QueueModel; i++)
        {
            if (snapshot.Subscriptions.GetValueOrDefault(listed[i].Name) is not { } source)
            {
                continue;
            }

            List<LetterPlace> places = [];
            var queues = LetterQueues.Of(snapshot, source);
            foreach (var queue in queues)
            {
                var count = await countAsync(source.Name, queue);
                var isOptional = isList && queues.Count > ListedPlacesMax && !queue.IsBuffer && queue != queues[0];
                if (!isOptional || count > 0 || (count is null && !IsLedElsewhere(queue.Partition)))
                {
                    places.Add(new(queue.Partition.Topic, queue.Queue is not null, queue.IsBuffer, count ?? -1));
                }
            }

            var mirror = isList ? null : LetterQueues.FindMirror(snapshot, source);
            listed[i] = listed[i] with
            {
                Letters = places,
                MirrorLink = mirror?.Config.MirrorLink ?? "",
                Demotion = mirror?.Config.Demotion ?? "",
            };
        }

        var filter = request.Access.Names;
        return Array.ConvertAll(listed, one => SubscriptionFilter.Apply(filter, snapshot, one));
    }

    /// <summary>The groups whose letters the caller may count, by name. A deleted group leaves its letters.</summary>
    public static string[] ListGroups(ServiceRequest request)
    {
        var access = request.Access;
        var groups =
            from topic in request.Services.Metadata.Snapshot.Topics.Keys
            let name = GroupLetters.GroupOfTopic(topic)
            where name is not null
            where access.CanSee(AclResourceType.Topic, topic) && access.CanSee(AclResourceType.Group, name)
            select name;
        return [.. groups.Order(StringComparer.Ordinal)];
    }

    public async Task<(LetterRange[] Ranges, long Count, long End)> ListAsync(
        ServiceRequest request, string name, TopicPartition place, long from, bool skipsLeased)
    {
        if (GroupLetters.GroupOf(name) is { } group)
        {
            request.Access.Group(group, AclOperation.Describe);
            request.Access.Topic(place.Topic, AclOperation.Describe);
        }
        else
        {
            request.Access.Subscription(name, AclOperation.Describe);
            if (SubscriptionFilter.ApplyToTopic(request.Access.Names, name, place.Topic) == NameFilter.Hidden)
            {
                request.Access.Topic(place.Topic, AclOperation.Describe);
            }
        }

        // Only a redrive or a purge skips leased letters.
        var queue = await FindAsync(name, place, forRemoval: skipsLeased);
        var (letters, end) = await services.WaitingLetters.FindAsync(name, queue, Math.Max(0, from), skipsLeased);
        var page = letters.Take(LetterRange.CountMax).Select(static one => new LetterRange(one.First, one.End));
        return ([.. page], letters.Sum(static range => range.End - range.First), end);
    }

    /// <returns>How many letters were removed.</returns>
    public async Task<long> RemoveAsync(
        ServiceRequest request, string name, TopicPartition place, IReadOnlyList<LetterRange> ranges)
    {
        if (GroupLetters.GroupOf(name) is { } group)
        {
            // As for a commit, which also decides what the group never handles.
            request.Access.Group(group, AclOperation.Read);
            request.Access.Topic(place.Topic, AclOperation.Read);
        }
        else
        {
            request.Access.Queue(name, place.Topic);
            request.Access.Subscription(name, AclOperation.Alter);
        }

        var isAscending = ranges.All(static range => range.First >= 0 && range.First < range.End)
            && ranges.Zip(ranges.Skip(1)).All(static pair => pair.First.End <= pair.Second.First);
        if (!isAscending || ranges.Count > LetterRange.CountMax)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"Expected up to {LetterRange.CountMax} ascending, non-empty offset ranges.");
        }

        var queue = await FindAsync(name, place, forRemoval: true);
        return await services.WaitingLetters.RemoveAsync(
            name, queue, ranges.Select(static one => (one.First, one.End)));
    }

    private bool IsLedElsewhere(PartitionInfo partition) =>
        services.Leaders.LeaderOf(partition.Group).Leader is { IsNone: false } leader
        && leader.Value != services.Options.BrokerId
        && services.Peers.IsConnected(leader);

    private async Task<LetterQueue> FindAsync(string name, TopicPartition place, bool forRemoval)
    {
        services.RequireCaughtUp();
        if (Find(name, place) is null)
        {
            // The client may have asked a broker with newer metadata.
            await services.MetadataBarrier.TryPassAsync();
        }

        FeatureGate.Require(FeatureLevel.QueueModel, "listing dead letters", services.Metadata);
        var group = GroupLetters.GroupOf(name);
        var queue = Find(name, place) ?? throw new BrokerException(
            ErrorCode.UnknownSubscription,
            $"Topic '{PrintableText.Shorten(place.Topic)}' is not the dead-letter topic of "
            + $"{(group is null ? "subscription" : "group")} '{PrintableText.Shorten(group ?? name)}'.");
        if (group is not null)
        {
            FeatureGate.Require(FeatureLevel.Letters, "listing a group's dead letters", services.Metadata);
            if (forRemoval && queue.Partition.Config is { IsReadOnly: true } config)
            {
                var message = config.IsDemoted
                    ? HeldLetters.DescribeDemoted(group, config.Demotion)
                    : HeldLetters.DescribeMirrored(group, config.MirrorLink);
                throw new BrokerException(ErrorCode.ReadOnlyMirror, message);
            }
        }

        await LeaderRead.ConfirmAsync(services, queue.Partition);
        return queue;
    }

    private LetterQueue? Find(string name, TopicPartition place)
    {
        var snapshot = services.Metadata.Snapshot;
        if (GroupLetters.GroupOf(name) is { } group)
        {
            var partition = snapshot.FindPartition(GroupLetters.TopicOf(group), place.Partition);
            return partition is not null && partition.Topic == place.Topic
                ? LetterQueues.OfGroup(group, partition)
                : null;
        }

        return snapshot.Subscriptions.GetValueOrDefault(name) is { } source
            ? LetterQueues.Of(snapshot, source).FirstOrDefault(one => one.Partition.Topic == place.Topic)
            : null;
    }
}
