using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Web.Ui.Groups;

/// <summary>Totals of a consumer group; null where they are not known.</summary>
internal static class GroupFacts
{
    /// <summary>Over the partitions with a committed offset. A partial sum would look like progress, so there is none.</summary>
    public static long? Lag(ConsumerGroupDescription? group) =>
        group?.Partitions.Where(static one => one.CommittedOffset is not null).ToArray() is [_, ..] committed
        && committed.All(static one => one.Lag is not null) ? committed.Sum(static one => one.Lag) : null;

    public static TimeSpan? TimeLag(ConsumerGroupDescription? group) => group?.Partitions.Max(static one => one.TimeLag);

    public static IEnumerable<string> Topics(ConsumerGroupDescription? group) =>
        group?.Partitions.Select(static one => one.Partition.Topic).Distinct() ?? [];

    public static string Badge(GroupState state) => state switch
    {
        GroupState.Stable => "badge ok",
        GroupState.Empty => "badge",
        _ => "badge warn",
    };

    public static string Describe(ParentWait wait) => wait.Offset is { } offset
        ? $"Waits for offset {offset} of partition {wait.Parent}"
        : $"Waits for partition {wait.Parent}";
}
