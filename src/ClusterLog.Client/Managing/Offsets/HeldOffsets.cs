using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Managing;

/// <summary>The end of a partition that readers do not get yet, because a transaction is open there.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Start">The first offset of the oldest open transaction.</param>
/// <param name="End">The offset after the partition's last record.</param>
internal readonly record struct HeldOffsets(TopicPartition Partition, long Start, long End)
{
    private const int NamedMax = 5;

    /// <summary>Tells a reader that its result is incomplete; null if nothing is held.</summary>
    public static string? Warning(IReadOnlyList<HeldOffsets> held)
    {
        if (held.Count == 0)
        {
            return null;
        }

        var places = held.Select(static range => $"{range.Partition} from offset {range.Start}").ToList();
        return $"The result is incomplete: an open transaction holds back {HumanFormat.List(places, NamedMax)}.";
    }
}
