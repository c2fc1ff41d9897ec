using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

[Api(19, 0, 7, Flexible = 5)]
internal sealed record CreateTopicsRequest(CreateTopicsRequest.Topic[] Topics, int TimeoutMs, [Since(1)] bool ValidateOnly)
{
    public sealed record Topic(string Name, int Partitions, short Replicas, Assignment[] Assignments, ConfigValue[] Configs);

    public sealed record Assignment(int Partition, int[] Brokers);
}

internal sealed record CreateTopicsResponse([Since(2)] int ThrottleMs, CreateTopicsResponse.Topic[] Topics)
{
    public sealed record Topic(
        string Name,
        [Since(7)] Guid Id,
        KafkaError Error,
        [Since(1)] string? Message,
        [Since(5)] int Partitions,
        [Since(5)] short Replicas,
        [Since(5)] ConfigEntry[]? Configs);
}

[Api(20, 0, 6, Flexible = 4)]
internal sealed record DeleteTopicsRequest([Since(6)] DeleteTopicsRequest.Topic[] Topics, [Until(5)] string[] Names, int TimeoutMs)
{
    public sealed record Topic(string? Name, Guid Id);
}

internal sealed record DeleteTopicsResponse([Since(1)] int ThrottleMs, DeleteTopicsResponse.Topic[] Topics)
{
    public sealed record Topic(string? Name, [Since(6)] Guid Id, KafkaError Error, [Since(5)] string? Message);
}

[Api(37, 0, 3, Flexible = 2)]
internal sealed record CreatePartitionsRequest(CreatePartitionsRequest.Topic[] Topics, int TimeoutMs, bool ValidateOnly)
{
    public sealed record Topic(string Name, int Count, Assignment[]? Assignments);

    public sealed record Assignment(int[] Brokers);
}

internal sealed record CreatePartitionsResponse(int ThrottleMs, CreatePartitionsResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, KafkaError Error, string? Message);
}
