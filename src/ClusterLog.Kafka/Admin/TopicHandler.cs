using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Kafka.Configs;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

/// <summary>Creates, grows and deletes topics.</summary>
internal sealed class TopicHandler(ClientServices services)
{
    private readonly TopicService _topics = new(services);
    private readonly TopicPreviewService _previews = new(services);
    private readonly MoveService _moves = new(services);

    public async Task<CreateTopicsResponse> CreateAsync(KafkaRequest request, CreateTopicsRequest body) => new(
        request.ThrottleMs,
        await body.Topics.MapAsync(async topic =>
        {
            var (error, message, created) = await request.CallAsync(KafkaErrors.OfConfig, call => CreateAsync(call, topic, body));
            return created ?? new(topic.Name, Guid.Empty, error, message, -1, -1, null);
        }));

    public async Task<DeleteTopicsResponse> DeleteAsync(KafkaRequest request, DeleteTopicsRequest body) => new(
        request.ThrottleMs,
        await body.Topics.Concat(body.Names.Select(static name => new DeleteTopicsRequest.Topic(name, Guid.Empty))).MapAsync(async topic =>
        {
            var name = topic.Name ?? ClusterLookup.TopicNameOf(services, topic.Id);
            var (error, message, _) = await request.RunAsync(KafkaErrors.OfTopic, call => _topics.DeleteAsync(
                call, name ?? throw new KafkaErrorException(KafkaError.UnknownTopicId, "The topic id is unknown."), topic.Id, body.TimeoutMs));

            // A message would tell the name to a caller who knows only the id.
            return new DeleteTopicsResponse.Topic(topic.Name, topic.Id, error, topic.Name is null ? null : message);
        }));

    public async Task<CreatePartitionsResponse> GrowAsync(KafkaRequest request, CreatePartitionsRequest body) => new(
        request.ThrottleMs,
        await body.Topics.MapAsync(async topic =>
        {
            var (error, message, _) = await request.RunAsync(KafkaErrors.OfTopic, async call =>
            {
                RefuseAssignments(topic.Assignments?.Length ?? 0);
                await _previews.GrowAsync(call, topic.Name, topic.Count);
                if (!body.ValidateOnly)
                {
                    await _moves.ResizeAsync(call, topic.Name, Guid.Empty, topic.Count, replicas: 0, force: false, body.TimeoutMs);
                }
            });
            return new CreatePartitionsResponse.Topic(topic.Name, error, message);
        }));

    private async Task<CreateTopicsResponse.Topic> CreateAsync(KafkaCall call, CreateTopicsRequest.Topic topic, CreateTopicsRequest body)
    {
        RefuseAssignments(topic.Assignments.Length);
        var partitions = CountOf(topic.Partitions, KafkaError.InvalidPartitions);
        var replicas = CountOf(topic.Replicas, KafkaError.InvalidReplicationFactor);
        var settings = TopicConfigs.ToSettings(topic.Configs);
        var created = body.ValidateOnly
            ? _previews.Create(call, topic.Name, partitions, replicas, settings)
            : await _topics.CreateAsync(call, topic.Name, partitions, replicas, settings, body.TimeoutMs);
        var configs = TopicConfigs.Entries(created, services.Options);
        return new(topic.Name, body.ValidateOnly ? Guid.Empty : created.Id, KafkaError.None, null, created.Partitions.Length, (short)created.ReplicaCount, configs);
    }

    // Kafka's default is -1, and the service's 0.
    private static int CountOf(int count, KafkaError error) =>
        count is -1 or > 0 ? Math.Max(count, 0) : throw new KafkaErrorException(error, $"Expected a positive count, or -1 for the default; found {count}.");

    private static void RefuseAssignments(int count)
    {
        if (count > 0)
        {
            throw new KafkaErrorException(
                KafkaError.InvalidReplicaAssignment, "Manual replica assignment is not supported. Omit it, then use 'clusterlog partition move'.");
        }
    }
}
