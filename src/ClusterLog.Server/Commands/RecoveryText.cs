using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Server.Commands;

/// <summary>Tells the operator what a recovery keeps and what may be lost.</summary>
internal static class RecoveryText
{
    public static void Write(TextWriter output, RecoveryPlan plan)
    {
        var (after, partitions) = (plan.After, plan.Groups.Where(static group => group.Partition is { IsInternal: false }).ToArray());
        output.WriteLine($"Cluster {plan.Before.ClusterId:x16} becomes {after.ClusterId:x16}, at feature level {after.FeatureLevel}.");
        output.WriteLine($"Survivors: {string.Join(", ", after.Brokers.Keys)}. Fenced: {(plan.Lost.Any() ? string.Join(", ", plan.Lost) : "none")}.");
        output.WriteLine($"Topics: {after.Topics.Values.Count(static topic => !topic.IsInternal)}. Subscriptions: {after.Subscriptions.Count}. Users: {after.Security.Users.Count}.");
        output.WriteLine($"Partitions that keep their majority and lose nothing: {partitions.Count(static group => group.HasMajority)} of {partitions.Length}.");
        Section("May be lost, if only the lost replicas had it", plan.Groups.Where(static group => group is { HasMajority: false, Source: not null }).Select(DescribeLoss));
        Section("Unrecoverable: no replica survives, so these restart empty", plan.Groups.Where(static group => group.Source is null).Select(static group => $"{group.Partition}"));
        Section(
            "Unrecoverable: the metadata lacks their topic, so these are deleted",
            plan.Orphans.Select(static one =>
                $"{GroupNames.ByDirectory(new(one.Group))}, up to offset {one.NextOffset}"));
        Section("Positions moved back to the recovered end", plan.Rewinds.Select(static one => $"{one.Reader}, {one.Topic}/{one.Partition}: from {one.From} to {one.To}"));
        Section("Open transactions, which may be partial where a majority is lost", plan.Groups.SelectMany(static group =>
            group.Outcomes.Select(one => $"{group.Partition}: {one.Producer} is {(one.IsCommitted == true ? "committed" : "aborted")}")));
        output.WriteLine();
        if (!after.Founders.Overlaps(after.Brokers.Keys))
        {
            output.WriteLine(
                "No founding broker survives. Start the replacements with Join and without Cluster; "
                + "otherwise they form a separate cluster.");
        }

        void Section(string title, IEnumerable<string> lines)
        {
            foreach (var (index, line) in lines.Index())
            {
                output.WriteLine($"{(index == 0 ? $"\n{title}:\n" : "")}  {PrintableText.Escape(line)}");
            }
        }
    }

    private static string DescribeLoss(GroupRecovery group)
    {
        var source = group.Source!;
        var what = group.Partition switch
        {
            null => $"metadata: changes to topics, subscriptions, users and ACLs after entry {source.LastIndex}",
            { IsCoordinator: false } => $"{group.Partition}: records from offset {source.NextOffset} on, and the latest queue acks",
            { Topic: InternalTopics.Groups } => $"{group.Partition}: the latest offset commits",
            _ => $"{group.Partition}: the latest transaction outcomes",
        };
        return $"{what} (continues from broker {source.BrokerId}{(source.IsDamaged ? ", whose replica was cut short by corruption" : "")})";
    }
}
