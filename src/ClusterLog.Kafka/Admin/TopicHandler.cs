using System.Collections.Immutable;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Configs;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Kafka.Admin;

/// <summary>Creates, grows and deletes topics. A topic that a request names twice gets one error.</summary>
internal sealed class TopicHandler(ClientServices services)
{
    private readonly TopicService _topics = new(services);
    private readonly TopicPreviewService _previews = new(services);
    private readonly MoveService _moves = new(services);
    private readonly GrowthService _growth = new(services);
    private readonly AssignmentService _assignments = new(services);

    public async Task<CreateTopicsResponse> CreateAsync(KafkaRequest request, CreateTopicsRequest body) => new(
        request.ThrottleMs,
        await body.Topics.GroupBy(static topic => topic.Name).MapAsync(async same =>
        {
            var (error, message, created) = await request.CallAsync(
                ErrorsOf(same.First().Assignments, KafkaErrors.OfConfig), call => CreateAsync(call, Only(same), body));
            return created ?? new(same.Key, Guid.Empty, error, message, -1, -1, []);
        }));

    public async Task<DeleteTopicsResponse> DeleteAsync(KafkaRequest request, DeleteTopicsRequest body)
    {
        var named = body.Names.Select(static name => new DeleteTopicsRequest.Topic(name, Guid.Empty));
        var topics = body.Topics.Concat(named).GroupBy(static topic => topic);
        return new(request.ThrottleMs, await topics.MapAsync(async same =>
        {
            var (error, message, deleted) = await request.CallAsync(
                KafkaErrors.OfTopic, call => DeleteAsync(call, Only(same), body.TimeoutMs));

            // A message would tell the name to a caller who knows only the id.
            var isHidden = same.Key.Name is null && error != KafkaError.InvalidRequest;
            return deleted ?? new(same.Key.Name, same.Key.Id, error, isHidden ? null : message);
        }));
    }

    public async Task<CreatePartitionsResponse> GrowAsync(KafkaRequest request, CreatePartitionsRequest body)
    {
        var results = await body.Topics.GroupBy(static topic => topic.Name).MapAsync(async same =>
        {
            var (error, message, _) = await request.RunAsync(
                ErrorsOf(same.First().Assignments, KafkaErrors.OfTopic), call => GrowAsync(call, Only(same), body));
            return new CreatePartitionsResponse.Topic(same.Key, error, message);
        });
        return new(request.ThrottleMs, results);
    }

    private static T Only<T>(IEnumerable<T> same) => same.Count() == 1
        ? same.First()
        : throw new KafkaErrorException(KafkaError.InvalidRequest, "The request names this topic more than once.");

    private static Func<ErrorCode, KafkaError> ErrorsOf(Array? assignments, Func<ErrorCode, KafkaError> others) =>
        code => code == ErrorCode.InvalidReplicaCount && assignments?.Length > 0
            ? KafkaError.InvalidReplicaAssignment
            : others(code);

    private async Task<CreateTopicsResponse.Topic> CreateAsync(
        KafkaCall call, CreateTopicsRequest.Topic topic, CreateTopicsRequest body)
    {
        var settings = TopicConfigs.ToSettings(topic.Configs);
        var created = topic.Assignments.Length > 0
            ? await _assignments.CreateTopicAsync(
                call, topic.Name, PlacementOf(topic), settings, body.ValidateOnly, body.TimeoutMs)
            : await CreateByCountsAsync(call, topic, settings, body);
        return new(
            topic.Name,
            body.ValidateOnly ? Guid.Empty : created.Id,
            KafkaError.None,
            null,
            created.Partitions.Length,
            (short)created.ReplicaCount,
            TopicConfigs.Entries(created, services.Options));
    }

    private async Task<TopicInfo> CreateByCountsAsync(
        KafkaCall call,
        CreateTopicsRequest.Topic topic,
        IReadOnlyList<KeyValuePair<string, string>> settings,
        CreateTopicsRequest body)
    {
        var replicas = CountOf(topic.Replicas, KafkaError.InvalidReplicationFactor);
        var partitions = CountOf(topic.Partitions, KafkaError.InvalidPartitions);

        // Two replicas tolerate one failure in Kafka. A Raft group needs three for that.
        services.RequireCaughtUp();
        var active = services.Metadata.Snapshot.Brokers.Values.Count(static one => one.State == BrokerState.Active);
        var addsThird = replicas == 2 && active >= 3;
        var requested = replicas;
        replicas = addsThird ? 3 : replicas;
        if (body.ValidateOnly)
        {
            return _previews.Create(call, topic.Name, partitions, replicas, settings, requested);
        }

        var created = await _topics.CreateAsync(
            call, topic.Name, partitions, replicas, settings, body.TimeoutMs, requested);
        if (addsThird)
        {
            services.Logger.ThirdReplicaAdded(topic.Name);
        }

        return created;
    }

    // Kafka's default is -1, and the service's 0.
    private static int CountOf(int count, KafkaError error) =>
        count is -1 or > 0 ? Math.Max(count, 0) : throw new KafkaErrorException(error, $"Expected a positive count, or -1 for the default; found {count}.");

    private static ImmutableArray<ImmutableArray<int>> PlacementOf(CreateTopicsRequest.Topic topic)
    {
        if (topic is not { Partitions: -1, Replicas: -1 })
        {
            throw new KafkaErrorException(
                KafkaError.InvalidRequest, "With a manual assignment, the partition and replica counts must be -1.");
        }

        var ordered = topic.Assignments.OrderBy(static one => one.Partition).ToArray();
        return ordered.Select(static one => one.Partition).SequenceEqual(Enumerable.Range(0, ordered.Length))
            ? [.. ordered.Select(static one => one.Brokers.ToImmutableArray())]
            : throw new KafkaErrorException(
                KafkaError.InvalidReplicaAssignment,
                $"Expected one assignment for each partition from 0 to {ordered.Length - 1}.");
    }

    private async Task<DeleteTopicsResponse.Topic> DeleteAsync(
        KafkaCall call, DeleteTopicsRequest.Topic topic, int timeoutMs)
    {
        if (topic is { Name: null } == (topic.Id == Guid.Empty))
        {
            throw new KafkaErrorException(KafkaError.InvalidRequest, "Give either a topic's name or its id.");
        }

        var name = topic.Name ?? ClusterLookup.TopicNameOf(services, topic.Id)
            ?? throw new KafkaErrorException(KafkaError.UnknownTopicId, "The topic id is unknown.");
        var id = services.Metadata.Snapshot.Topics.GetValueOrDefault(name)?.Id ?? topic.Id;
        if (IsForeign(services.Metadata.Snapshot, name))
        {
            call.Access.Topic(name, AclOperation.Delete);
            throw new KafkaErrorException(KafkaError.PolicyViolation, ResourceOwner.DescribeForeign("topic", name));
        }

        await _topics.DeleteAsync(call, name, topic.Id, timeoutMs);
        return new(name, id, KafkaError.None, null);
    }

    private static bool IsForeign(MetadataSnapshot snapshot, string name)
    {
        if (!snapshot.Topics.TryGetValue(name, out var topic))
        {
            return false;
        }

        // A Pub/Sub topic without options has no definition. It keeps messages only for its subscriptions.
        var isPubSub = topic.Config.DeletesAcked
            && topic.Subscriptions.Any(one => ResourceOwner.IsPubSub(snapshot.Catalog, one.Name));
        return isPubSub || ResourceOwner.IsGateways(snapshot.Catalog, name);
    }

    private async Task GrowAsync(KafkaCall call, CreatePartitionsRequest.Topic topic, CreatePartitionsRequest body)
    {
        var placement = topic.Assignments is [_, ..] assignments
            ? ThirdReplicas.Add(
                [.. assignments.Select(static one => one.Brokers.ToImmutableArray())], topic.Name, services)
            : default(ImmutableArray<ImmutableArray<int>>?);
        var snapshot = services.Metadata.Snapshot;
        var hasOptedIn = services.Options.Topics.OrderedGrowth
            || snapshot.Topics.GetValueOrDefault(topic.Name) is { Config.OrderedGrowth: true };
        var keepsOrder = hasOptedIn && GrowthRules.IsPossible(snapshot, topic.Name, topic.Count);
        await _previews.GrowAsync(call, topic.Name, topic.Count, placement, keepsOrder);
        if (body.ValidateOnly)
        {
            return;
        }

        if (!keepsOrder)
        {
            await _moves.ResizeAsync(
                call, topic.Name, Guid.Empty, topic.Count, replicas: 0, force: false, body.TimeoutMs, placement);
            return;
        }

        // Success means that the partitions exist, so the answer must come before the client's own timeout.
        await _growth.BeginAsync(call, topic.Name, Guid.Empty, topic.Count, body.TimeoutMs, placement);
        await _growth.WaitUntilOpenAsync(call, topic.Name, services.AdminTimeout(body.TimeoutMs) / 2);
    }
}
