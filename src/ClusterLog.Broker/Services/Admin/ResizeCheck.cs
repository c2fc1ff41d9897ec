using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Asks all that depends on a topic's partition count. Every growth, resize and preview uses it.</summary>
internal static class ResizeCheck
{
    /// <summary>Returns the command to propose.</summary>
    /// <exception cref="BrokerException">InvalidArgument with the reason, or a transient error.</exception>
    public static async Task<AddPartitionsCommand> RunAsync(
        ServiceRequest request, AddPartitionsCommand add, bool force)
    {
        var (snapshot, caller) = (request.Services.Metadata.Snapshot, request.Caller);
        if (!snapshot.Topics.TryGetValue(add.Name, out var topic) || add.PartitionCount <= topic.Partitions.Length)
        {
            return add;
        }

        // Parents judge their producers by the growth's two counts, so a third must wait.
        if (topic.Config is { Splits.Last.IsPending: true, IsMirror: false })
        {
            throw new BrokerException(ErrorCode.AssignmentChanged, GrowthRules.StillGrowing(topic.Name));
        }

        var reason = topic.Partitions.Length == 1 ? Ask(ResourceOperation.AddSecondPartition) : null;
        if (!force)
        {
            reason ??= Ask(add.KeepsOrder ? ResourceOperation.GrowInOrder : ResourceOperation.AddPartitions);
            reason ??= topic.Partitions.Length == 1 ? FindStreamGroup(snapshot, topic) : null;

            // Kafka's plain CreatePartitions cannot be forced, so it refuses only what would stop working.
            if (add.KeepsOrder || !caller.MayMoveKeys)
            {
                reason ??= topic.Partitions.Length == 1 ? Ask(ResourceOperation.SpreadQueue) : null;
                reason ??= await FindKafkaToolAsync(request, snapshot, topic);
            }
        }

        if (reason is not null)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"Topic '{topic.Name}' cannot get more partitions now: {reason}");
        }

        var probe = request.Services.NewProbe();
        return force && !add.KeepsOrder
            ? add
            : await ResizeRules.CheckAsync(add, snapshot, probe, caller.MayMoveKeys, caller.Closed);

        string? Ask(ResourceOperation operation) => CatalogKinds.FindObstacle(snapshot.Catalog, topic.Name, operation);
    }

    private static string? FindStreamGroup(MetadataSnapshot snapshot, TopicInfo topic) => topic.Subscriptions
        .Select(subscription => StreamKinds.FindGroupObstacle(snapshot.Catalog, topic.Name, subscription.Name))
        .FirstOrDefault(static reason => reason is not null);

    private static async Task<string?> FindKafkaToolAsync(
        ServiceRequest request, MetadataSnapshot snapshot, TopicInfo topic)
    {
        // Their clients do not tell us their topics, so only the default names are known.
        if (topic.Name is "_schemas" or "connect-configs" or "connect-offsets" or "connect-status")
        {
            return "Schema Registry or Kafka Connect keeps its state there, and needs each key to stay in its "
                + "partition. Accept this with --force.";
        }

        var coordinators = snapshot.Coordinators()?.Partitions ?? [];
        var answers = await request.Services.NewProbe(streams: StreamsQuestion.About(topic, snapshot))
            .AskLeadersAsync(coordinators, request.Caller.Closed);

        // An application's id can begin with another's, and so the longer one is the likelier owner of a state topic.
        var applications = answers.Values.Select(static facts => facts.ResizeObstacle)
            .Where(static id => id.Length > 0).OrderByDescending(static id => id.Length).ToList();
        if (applications.Count > 0 || StreamsQuestion.IsStateTopic(topic.Name))
        {
            var shown = applications.Find(id => request.Access.Names.Shows(AclResourceType.Group, id));
            var who = shown is null
                ? "a Kafka Streams application"
                : $"Kafka Streams application '{PrintableText.Shorten(shown)}'";
            return $"{who} keeps state for each of its partitions, and would stop, or count and join wrongly. "
                + "Stop and reset the application, and then accept this with --force.";
        }

        // Earlier releases do not answer, and have never checked this.
        return answers.Count == coordinators.Length || snapshot.FeatureLevel < FeatureLevel.ExactGrowth
            ? null
            : throw new BrokerException(
                ErrorCode.LeaderNotAvailable,
                $"Topic '{topic.Name}' cannot get more partitions now: a group coordinator did not say whether Kafka "
                + "Streams uses it.");
    }
}
