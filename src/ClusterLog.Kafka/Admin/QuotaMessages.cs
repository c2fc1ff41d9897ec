using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Admin;

/// <summary>One part of a quota's entity. A null name is the default entity of its type.</summary>
internal sealed record EntityPart(string Type, string? Name);

internal enum EntityMatch : sbyte
{
    Exact,
    Default,
    Any,
}

[Api(48, 0, 1, Flexible = 1)]
internal sealed record DescribeClientQuotasRequest(DescribeClientQuotasRequest.Filter[] Filters, bool IsStrict)
{
    public sealed record Filter(string Type, EntityMatch Match, string? Name);
}

internal sealed record DescribeClientQuotasResponse(
    int ThrottleMs, KafkaError Error, string? Message, DescribeClientQuotasResponse.Entry[]? Entries)
{
    public sealed record Entry(EntityPart[] Entity, Limit[] Limits);

    public sealed record Limit(string Key, double Value);
}

[Api(49, 0, 1, Flexible = 1)]
internal sealed record AlterClientQuotasRequest(AlterClientQuotasRequest.Entry[] Entries, bool ValidateOnly)
{
    public sealed record Entry(EntityPart[] Entity, Change[] Changes);

    public sealed record Change(string Key, double Value, bool IsRemoval);
}

internal sealed record AlterClientQuotasResponse(int ThrottleMs, AlterClientQuotasResponse.Entry[] Entries)
{
    public sealed record Entry(KafkaError Error, string? Message, EntityPart[] Entity);
}
