using ClusterLog.Client.Managing;

namespace ClusterLog.Client;

/// <summary>A topic with its partitions.</summary>
/// <param name="Name">The name.</param>
/// <param name="ReplicaCount">The replication factor.</param>
/// <param name="Partitions">The partitions, ordered by number.</param>
public sealed record TopicDescription(string Name, int ReplicaCount, IReadOnlyList<PartitionDescription> Partitions)
{
    /// <summary>
    /// All settings by name (see <see cref="Protocol.TopicSetting"/>), including those with default values, in the
    /// broker's order. Empty if the broker does not report them.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> Config { get; init; } = [];

    /// <summary>The unique id. A topic created again under this name has another. Empty if brokers are too old to send ids.</summary>
    public Guid Id { get; init; }

    /// <summary>The sum of <see cref="PartitionDescription.LocalBytes"/>; null if a part is not known.</summary>
    public long? LocalBytes => TopicMeter.Total(Partitions, static one => one.LocalBytes);

    /// <summary>The sum of <see cref="PartitionDescription.TieredBytes"/>; null if a part is not known.</summary>
    public long? TieredBytes => TopicMeter.Total(Partitions, static one => one.TieredBytes);
}
