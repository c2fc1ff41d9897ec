using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

[Api(3, 0, 13, Flexible = 9)]
internal sealed record MetadataRequest(
    MetadataRequest.Topic[]? Topics,
    [Since(4, Default = true)] bool AllowAutoCreation,
    [Since(8), Until(10)] bool IncludeClusterOperations,
    [Since(8)] bool IncludeTopicOperations)
{
    public sealed record Topic([Since(10)] Guid Id, string? Name);
}

internal sealed record MetadataResponse(
    [Since(3)] int ThrottleMs,
    MetadataResponse.Node[] Brokers,
    [Since(2)] string? ClusterId,
    [Since(1)] int ControllerId,
    MetadataResponse.Topic[] Topics,
    [Since(8), Until(10)] int ClusterOperations,
    [Since(13)] KafkaError Error = KafkaError.None)
{
    public sealed record Node(int Id, string Host, int Port, [Since(1)] string? Rack);

    public sealed record Topic(
        KafkaError Error, string? Name, [Since(10)] Guid Id, [Since(1)] bool IsInternal, Partition[] Partitions, [Since(8)] int Operations);

    public sealed record Partition(
        KafkaError Error, int Index, int Leader, [Since(7)] int LeaderEpoch, int[] Replicas, int[] InSync, [Since(5)] int[] Offline);
}

internal enum EndpointType : sbyte
{
    Brokers = 1,
    Controllers,
}

[Api(60, 0, 2, Flexible = 0)]
internal sealed record DescribeClusterRequest(
    bool IncludeOperations,
    [Since(1)] EndpointType Endpoint = EndpointType.Brokers,
    [Since(2)] bool IncludeFenced = false);

internal sealed record DescribeClusterResponse(
    int ThrottleMs,
    KafkaError Error,
    string? Message,
    [Since(1)] EndpointType Endpoint,
    string ClusterId,
    int ControllerId,
    DescribeClusterResponse.Node[] Brokers,
    int Operations)
{
    public sealed record Node(int Id, string Host, int Port, string? Rack, [Since(2)] bool IsFenced);
}
