namespace ClusterLog.Protocol.Text;

/// <summary>Messages about partitions that brokers and clients share.</summary>
internal static class PartitionText
{
    /// <summary>Says that a topic with <paramref name="count"/> partitions lacks this one.</summary>
    public static string NotFound(string topic, int partition, int count) =>
        $"Topic '{topic}' has no partition {partition}; "
        + (count == 1 ? "its only partition is 0." : $"its partitions are 0 to {count - 1}.");
}
