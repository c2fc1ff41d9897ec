using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.FrontEnds;

/// <summary>How a front end learns that its consumer's leases were settled elsewhere.</summary>
internal static class LeaseCalls
{
    private const int LeasesPerRequestMax = 5_000;

    /// <summary>Returns those leases of a partition that were settled or have expired.</summary>
    public static async Task<List<(long Offset, long Token)>> FindEndedLeasesAsync(
        this ClusterLogClient client,
        string subscription,
        TopicPartition partition,
        Guid topicId,
        IEnumerable<(long Offset, long Token)> leases,
        CancellationToken cancellationToken)
    {
        List<(long, long)> ended = [];
        foreach (var part in leases.Chunk(LeasesPerRequestMax))
        {
            var asked = Array.ConvertAll(part, static one => new CheckedLease(one.Offset, (ulong)one.Token));
            var response = await client.Access.AskLeaderAsync<CheckLeasesRequest, CheckLeasesResponse>(
                partition, new(subscription, partition.Topic, partition.Partition, topicId, asked), cancellationToken)
                .ConfigureAwait(false);
            ended.AddRange(response.Ended.Select(index => part[index]));
        }

        return ended;
    }
}
