using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Finds the partitions in which an open transaction holds back readers.</summary>
internal static class HeldOffsetLookup
{
    /// <summary>Asks once. Finds nothing on brokers before 0.5.0, which always report the stable offset.</summary>
    /// <param name="partitions">Null for all. Numbers that the topic does not have are ignored.</param>
    public static async Task<IReadOnlyList<HeldOffsets>> FindAsync(
        ClusterAccess access, string topic, IReadOnlyCollection<int>? partitions, CancellationToken cancellationToken)
    {
        var known = await access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        var all = Enumerable.Range(0, known.Partitions.Count);
        var positions = all.Intersect(partitions ?? all)
            .Select(partition => new ListOffsetsPartition(topic, partition, OffsetLookup.Latest))
            .ToArray();

        // The ends come first. Otherwise a record that arrives between the two lookups would look held.
        var lookup = new OffsetLookup(access);
        var withOpen = positions.Select(static position => position with { CountFrom = 0, IncludesOpen = true });
        var ends = await lookup.FindAllAsync(withOpen, cancellationToken).ConfigureAwait(false);
        var stable = await lookup.FindAllAsync(positions, cancellationToken).ConfigureAwait(false);
        var starts = stable.ToDictionary(static found => found.Id, static found => found.Offset);
        return
        [
            .. ends.Select(end => new HeldOffsets(end.Id, starts[end.Id], end.Offset))
                .Where(static range => range.Start < range.End)
                .OrderBy(static range => range.Partition),
        ];
    }
}
