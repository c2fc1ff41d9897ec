using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>Catches a start offset that is past the end of a topic. It is usually a Unix time that was read as an offset.</summary>
internal static class StartOffsetCheck
{
    /// <summary>Fails with OffsetOutOfRange if there is an offset and it is past the end of every selected partition.</summary>
    public static async Task RequireAsync(
        ICluster cluster, string topic, IReadOnlyList<int>? partitions, long? offset, CancellationToken cancellationToken)
    {
        if (offset is not > 0)
        {
            return;
        }

        var ends = (await cluster.DescribeTopicAsync(topic, cancellationToken)).Partitions
            .Where(one => partitions?.Contains(one.Partition) ?? true)
            .Select(one => one.LatestOffset?.Value)
            .ToArray();
        if (ends.Length > 0 && ends.All(end => end < offset))
        {
            throw new ClusterLogException(
                ErrorCode.OffsetOutOfRange,
                $"Offset {offset} is past the end of {topic}{(partitions is [var only] ? $"/{only}" : "")}, which is at {ends.Max()}. "
                + $"To start at a time, write @{offset} (Unix seconds or milliseconds), 2026-01-31T12:00:00Z or -5m.");
        }
    }
}
