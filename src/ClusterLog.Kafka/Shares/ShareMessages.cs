using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Shares;

/// <param name="MinBytes">Not used: a fetch is answered as soon as it has acquired a record.</param>
/// <param name="BatchSize">Not used: a hint for the size of acquired ranges.</param>
/// <param name="AcquireMode">Not used: MaxRecords is a strict limit in both modes.</param>
[Api(78, 1, 2, Flexible = 0)]
internal sealed record ShareFetchRequest(
    string? Group,
    string? Member,
    int Epoch,
    int MaxWaitMs,
    int MinBytes,
    int MaxBytes,
    int MaxRecords,
    int BatchSize,
    [Since(2)] sbyte AcquireMode,
    [Since(2)] bool Renews,
    ShareTopic[] Topics,
    ShareFetchRequest.ForgottenTopic[] Forgotten)
{
    public sealed record ForgottenTopic(Guid Id, int[] Partitions);
}

internal sealed record ShareFetchResponse(
    int ThrottleMs,
    KafkaError Error,
    string? Message,
    int LockMs,
    ShareFetchResponse.Topic[] Topics,
    ShareNode[] Nodes)
{
    public sealed record Topic(Guid Id, Partition[] Partitions);

    public sealed record Partition(
        int Index,
        KafkaError Error,
        string? Message,
        KafkaError AcknowledgeError,
        string? AcknowledgeMessage,
        ShareLeader Leader,
        ReadOnlyMemory<byte> Records,
        AcquiredRange[] Acquired);
}

[Api(79, 1, 2, Flexible = 0)]
internal sealed record ShareAcknowledgeRequest(
    string? Group, string? Member, int Epoch, [Since(2)] bool Renews, ShareTopic[] Topics);

internal sealed record ShareAcknowledgeResponse(
    int ThrottleMs,
    KafkaError Error,
    string? Message,
    [Since(2)] int LockMs,
    ShareAcknowledgeResponse.Topic[] Topics,
    ShareNode[] Nodes)
{
    public sealed record Topic(Guid Id, Partition[] Partitions);

    public sealed record Partition(int Index, KafkaError Error, string? Message, ShareLeader Leader);
}

internal sealed record ShareTopic(Guid Id, ShareTopic.Partition[] Partitions)
{
    public sealed record Partition(int Index, AcknowledgedRange[] Acknowledged);
}

/// <param name="Last">Inclusive.</param>
/// <param name="Types">One for the whole range, or one for each offset.</param>
internal sealed record AcknowledgedRange(long First, long Last, AcknowledgeType[] Types);

/// <param name="Last">Inclusive.</param>
internal sealed record AcquiredRange(long First, long Last, short Deliveries);

internal sealed record ShareLeader(int Id, int Epoch);

internal sealed record ShareNode(int Id, string Host, int Port, string? Rack);

internal enum AcknowledgeType : sbyte
{
    /// <summary>The offset was acquired, but the response had no record for it.</summary>
    Gap = 0,
    Accept = 1,
    Release = 2,
    Reject = 3,
    Renew = 4,
}
