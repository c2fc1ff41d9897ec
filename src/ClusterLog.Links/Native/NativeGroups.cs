using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Links.Native;

/// <summary>Reads the members and settings of a native source's groups. Thread safe.</summary>
internal sealed class NativeGroups(SourceBrokers brokers)
{
    private const int RequestsMax = 32;
    private const int TimeoutMs = 5_000;
    private const int SettingsMax = 100_000;

    /// <summary>A listing has the group's epoch, so a stable group is described only when it has changed.</summary>
    private volatile Dictionary<ListedGroup, IReadOnlyList<GroupMember>> _described = [];

    public async Task<IReadOnlyList<SourceMember>> ReadMembersAsync(
        LinkFilter groups, IReadOnlySet<string> topics, CancellationToken cancellationToken)
    {
        var (source, _) = await brokers.DescribeAsync(new([], [], [], WithSettings: false), cancellationToken);
        Dictionary<ListedGroup, IReadOnlyList<GroupMember>> described = [];
        HashSet<int> answered = [];
        foreach (var leader in source.Coordinators.Where(static leader => leader > 0).Distinct())
        {
            var list = await brokers.CallAsync<ListGroupsRequest, ListGroupsResponse>(leader, new(), cancellationToken);
            answered.UnionWith(list.Led);
            var active = list.Groups.Where(group => group.Members > 0 && groups.Matches(group.Group));
            foreach (var chunk in active.Chunk(RequestsMax))
            {
                var answers = await Task.WhenAll(chunk.Select(one => DescribeAsync(leader, one, cancellationToken)));
                foreach (var (group, members) in chunk.Zip(answers))
                {
                    described[group] = members;
                }
            }
        }

        if (answered.Count < source.Coordinators.Count)
        {
            throw new SourceException("A group coordinator of the source has no leader.");
        }

        // The native protocol tells a share group only by the fact that no member is assigned anything.
        _described = described;
        return
        [
            .. from pair in described
               let usesOffsets = pair.Value.Any(static member => member.Assigned.Count + member.Revoked.Count > 0)
               from member in pair.Value
               select new SourceMember(
                   pair.Key.Group, member.ClientName, member.Host, TopicsOf(member, topics), usesOffsets),
        ];
    }

    /// <summary>Includes the groups that have not consumed yet, and so belong to no topic.</summary>
    public async Task<List<CatalogEntry>> ReadSettingsAsync(LinkFilter groups, CancellationToken cancellationToken)
    {
        // This broker has just confirmed that its metadata is current.
        var (_, broker) = await brokers.DescribeAsync(new([], [], [], WithSettings: false), cancellationToken);
        List<CatalogEntry> entries = [];
        var after = new CatalogKey("", 0, "");
        while (entries.Count <= SettingsMax)
        {
            var page = await broker.CallAsync<ListCatalogRequest, ListCatalogResponse>(
                new(GroupSettings.Kind, after), TimeSpan.Zero, cancellationToken);
            entries.AddRange(page.Entries);
            if (!page.HasMore || page.Entries.Count == 0)
            {
                return entries.FindAll(entry => groups.Matches(entry.Key.Resource))
                    .ConvertAll(static entry => new CatalogEntry(GroupSettings.KeyOf(entry.Key.Resource), entry.Value));
            }

            after = entries[^1].Key;
        }

        throw new SourceException($"The source has settings for over {SettingsMax} groups.");
    }

    private static string[] TopicsOf(GroupMember member, IReadOnlySet<string> topics)
    {
        var matching = member.Pattern.Length == 0 ? [] : topics.Where(one => TopicPattern.IsMatch(member.Pattern, one));
        return [.. member.Topics.Union(member.Assigned.Select(static one => one.Topic)).Union(matching)];
    }

    private async Task<IReadOnlyList<GroupMember>> DescribeAsync(int leader, ListedGroup group, CancellationToken token)
    {
        if (group.State == GroupState.Stable && _described.TryGetValue(group, out var known))
        {
            return known;
        }

        try
        {
            var request = new DescribeGroupRequest(group.Group, TimeoutMs);
            var response = await brokers.CallAsync<DescribeGroupRequest, DescribeGroupResponse>(leader, request, token);
            return response.Members;
        }
        catch (SourceException error)
            when (error.InnerException is ClusterLogException { Code: ErrorCode.UnknownGroup })
        {
            // Its last member has left since the listing.
            return [];
        }
    }
}
