using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Finds the partitions in which an open transaction holds back readers.</summary>
internal static class HeldOffsetLookup
{
    /// <summary>Asks once. Finds nothing on brokers before 0.5.0, which always report the stable offset.</summary>
    /// <param name="partitions">Null for all. Numbers that the topic does not have are ignored.</param>
    /// <param name="skipsUnavailable">Whether to leave out partitions without an answer, instead of failing.</param>
    public static async Task<IReadOnlyList<HeldOffsets>> FindAsync(
        ClusterAccess access,
        string topic,
        IReadOnlyCollection<int>? partitions,
        bool skipsUnavailable,
        CancellationToken cancellationToken)
    {
        var known = await access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        var all = Enumerable.Range(0, known.Partitions.Count);
        var positions = all.Intersect(partitions ?? all)
            .Select(partition => new ListOffsetsPartition(topic, partition, OffsetLookup.Latest))
            .ToArray();

        // The ends come first. Otherwise a record that arrives between the two lookups would look held.
        var lookup = new OffsetLookup(access);
        var withOpen = positions.Select(static position => position with { CountFrom = 0, IncludesOpen = true });
        var ends = (await AskAsync(withOpen).ConfigureAwait(false))
            .ToDictionary(static found => found.Id.Partition, static found => found.Offset);
        var answering = positions.Where(position => ends.ContainsKey(position.Partition));
        var starts = await AskAsync(answering).ConfigureAwait(false);
        return
        [
            .. starts.Select(start => new HeldOffsets(start.Id, start.Offset, ends[start.Id.Partition]))
                .Where(static range => range.Start < range.End)
                .OrderBy(static range => range.Partition),
        ];

        async Task<IEnumerable<FoundOffset>> AskAsync(IEnumerable<ListOffsetsPartition> asked)
        {
            var finding = skipsUnavailable
                ? lookup.FindEachAsync(asked, cancellationToken)
                : lookup.FindAllAsync(asked, cancellationToken);
            return (await finding.ConfigureAwait(false)).Where(static found => found.Error is null);
        }
    }
}
