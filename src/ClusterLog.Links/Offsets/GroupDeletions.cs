using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Local;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Offsets;

/// <summary>
/// Lets the copied groups expire that the source no longer has. Copied offsets do not expire by themselves, so
/// short-lived groups would otherwise fill the standby's coordinators.
/// </summary>
internal sealed class GroupDeletions(SourceContext context, ILinkSource source) : IStateCopier
{
    public TimeSpan Interval => TimeSpan.FromMinutes(5);

    public async Task CopyAsync(CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        if (round.Final.Count > 0 || context.Services.Metadata.Snapshot.FeatureLevel < FeatureLevel.Failover)
        {
            return;
        }

        var leaders = new LocalLeaders(context.Services);
        var filter = LinkFilter.GroupsOf(context.Definition);
        var local = await leaders.ListOffsetsAsync(round.Link.Id, cancellationToken);
        var copied = local.GroupBy(static offset => offset.Group)
            .Where(group => filter.Matches(group.Key) && group.All(offset => round.Topics.Contains(offset.Topic)))
            .Select(static group => group.Key)
            .ToList();
        if (copied.Count == 0)
        {
            return;
        }

        // A group may only be hidden from the link's user. The offset copier reports that.
        List<LinkFinding> doubts = [];
        var offsets = await source.ReadOffsetsAsync(round.Topics, doubts, cancellationToken);
        var members = await source.ReadMembersAsync(filter, round.Topics, doubts, cancellationToken);
        if (doubts.Exists(static doubt => doubt.Name.Length == 0))
        {
            return;
        }

        var gone = copied.Except(offsets.Select(static offset => offset.Group))
            .Except(members.Select(static member => member.Group))
            .Except(doubts.Select(static doubt => doubt.Name));
        await leaders.ForgetGroupsAsync(round.Link.Id, gone, cancellationToken);
    }

    /// <summary>A check has nothing to add: what the source has deleted need not move.</summary>
    public Task CheckAsync(
        SourceCluster cluster,
        LinkInfo? existing,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken) => Task.CompletedTask;
}
