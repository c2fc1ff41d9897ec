using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Delivery;

/// <summary>What matters to queues and groups alike.</summary>
/// <param name="Name">The stored name of the subscription or group.</param>
/// <param name="Position">The record in question; null for none in particular.</param>
/// <param name="Now">When the facts were read.</param>
internal sealed record CommonFacts(string Name, RecordPosition? Position, DateTimeOffset Now)
{
    public IReadOnlyList<MissingRight> MissingRights { get; init; } = [];

    /// <summary>The topics that could be described. With a position, only its topic.</summary>
    public IReadOnlyList<TopicDescription> Topics { get; init; } = [];

    /// <summary>Null if the brokers did not tell.</summary>
    public IReadOnlyList<HeldOffsets>? Held { get; init; }

    /// <summary>The transactions that the caller may see. Read only if something is held.</summary>
    public IReadOnlyList<TransactionDescription> Transactions { get; init; } = [];

    /// <summary>Null if unknown.</summary>
    public long? DeadLetters { get; init; }

    /// <summary>The dead letter of the record in question, or without a position the oldest one.</summary>
    public ConsumedRecord? Letter { get; init; }

    public PartitionDescription? Find(TopicPartition partition)
    {
        var described = Topics.FirstOrDefault(topic => topic.Name == partition.Topic);
        return described?.Partitions.ElementAtOrDefault(partition.Partition);
    }
}

/// <summary>A resource on which the caller lacks Read.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Name">Its stored name.</param>
/// <param name="Denial">The broker's message, such as "User:ann needs Read on topic 'orders'."</param>
internal sealed record MissingRight(AclResourceType Type, string Name, string Denial);
