using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>What one request adds to a transaction: neighboring partitions of a topic, or a group.</summary>
/// <param name="Use">The request that the participants will get.</param>
internal readonly record struct ParticipantBlock(ApiKey Use, string Name, int First, int Count)
{
    public AddToTransactionRequest ToRequest(string id, ProducerIdentity identity)
    {
        TopicPartitions topic = new(Name, [.. Enumerable.Range(First, Count)]);
        return new(
            id,
            identity.Id,
            identity.Epoch,
            Written: Use == ApiKey.Produce ? [topic] : [],
            Acked: Use == ApiKey.Settle ? [topic] : [],
            Groups: Use == ApiKey.CommitOffsets ? [Name] : []);
    }
}
