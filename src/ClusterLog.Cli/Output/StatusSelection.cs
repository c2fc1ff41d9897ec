using ClusterLog.Client;
using ClusterLog.Client.Managing;

namespace ClusterLog.Cli.Output;

/// <summary>
/// The groups that a status shows: all of a small cluster; of a large one those that are not well, the worst first to be
/// chosen, and no more than can be read.
/// </summary>
/// <param name="Groups">Those that are shown, ordered by id.</param>
/// <param name="LeftOut">How many are not.</param>
/// <param name="UnwellLeftOut">How many of these are not well; being behind is usual, and does not count.</param>
internal sealed record StatusSelection(IReadOnlyList<GroupStatus> Groups, int LeftOut, int UnwellLeftOut)
{
    /// <summary>The most groups that are shown unless all are asked for, and the most partitions that are named.</summary>
    public const int GroupsMax = 100;

    /// <summary>Chooses.</summary>
    public static StatusSelection Of(ClusterStatus status, ClusterHealth health, bool all)
    {
        if (all || status.Groups.Count <= GroupsMax)
        {
            return new StatusSelection(status.Groups, 0, 0);
        }

        var shown = status.Groups
            .Where(group => health.Conditions[group.GroupId] != GroupCondition.Equal)
            .OrderBy(group => health.Conditions[group.GroupId])
            .Take(GroupsMax)
            .OrderBy(static group => group.GroupId)
            .ToArray();
        return new StatusSelection(
            shown, status.Groups.Count - shown.Length, status.Groups.Count(IsUnwell) - shown.Count(IsUnwell));

        bool IsUnwell(GroupStatus group) => health.Conditions[group.GroupId] < GroupCondition.Behind;
    }
}
