using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Lists a Kafka source's groups.</summary>
internal static class GroupDirectory
{
    public const int GroupsPerRequest = 100;

    private const string OffsetsTopic = "__consumer_offsets";

    /// <summary>The matching groups by their coordinator. Fails unless every coordinator answers.</summary>
    public static async Task<ILookup<BrokerChannel, GroupListing>> ListAsync(
        BrokerDirectory brokers, LinkFilter filter, CancellationToken cancellationToken)
    {
        // A broker that is down is not listed, and neither are the groups that only it could serve.
        var metadata = await brokers.ReadMetadataAsync([OffsetsTopic], cancellationToken);
        var leaderless = Array.FindIndex(metadata.LeadersOf(OffsetsTopic) ?? [], static one => one.Broker < 0);
        if (leaderless >= 0)
        {
            throw new SourceException($"Some groups are unavailable: {OffsetsTopic}/{leaderless} has no leader.");
        }

        List<(BrokerChannel Channel, GroupListing Listing)> all = [];
        foreach (var channels in metadata.Brokers.Select(brokers.ChannelOf).Chunk(BrokerDirectory.ParallelCallsMax))
        {
            var lists = await Task.WhenAll(channels.Select(channel => ListAsync(channel, cancellationToken)));
            foreach (var (channel, groups) in channels.Zip(lists))
            {
                all.AddRange(groups.Where(group => filter.Matches(group.Group)).Select(group => (channel, group)));
            }
        }

        return all.DistinctBy(static one => one.Listing.Group).ToLookup(static one => one.Channel, one => one.Listing);
    }

    private static async Task<GroupListing[]> ListAsync(BrokerChannel channel, CancellationToken cancellationToken)
    {
        var response = await channel.AskAsync<ListGroupsResponse>(
            new ListGroupsRequest([], []), static one => one.ThrottleMs, cancellationToken);
        if (response.Error != KafkaError.None)
        {
            throw new SourceException($"{channel.Address} cannot list groups: {KafkaErrorText.Of(response.Error)}.");
        }

        return response.Groups;
    }
}
