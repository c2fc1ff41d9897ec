namespace ClusterLog.Peers.Load;

/// <summary>Client settings of the systems that have partitioned topics: ClusterLog and Kafka.</summary>
/// <param name="Bootstrap">Addresses, separated by commas.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="Producers">How many producers share the records, each with its own connections.</param>
/// <param name="Keyed">Whether records have random keys.</param>
/// <param name="Zstd">Whether batches are compressed.</param>
/// <param name="BatchBytes">The maximum batch size.</param>
/// <param name="LingerMs">How long a batch waits for more records.</param>
internal sealed record TopicClient(
    string Bootstrap, string Topic, int Producers, bool Keyed, bool Zstd, int BatchBytes, int LingerMs)
{
    public const short Replicas = 3;

    /// <summary>Returns a random key, or null if the load has no keys.</summary>
    public byte[]? NextKey() => Keyed ? BitConverter.GetBytes(Random.Shared.NextInt64()) : null;
}
