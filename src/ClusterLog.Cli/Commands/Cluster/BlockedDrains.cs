using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>Warns of drains that cannot finish because there are too few active brokers.</summary>
internal static class BlockedDrains
{
    public static async Task WarnAsync(
        CommandContext context,
        ICluster cluster,
        IReadOnlyList<BrokerDescription> brokers,
        CancellationToken cancellationToken)
    {
        var draining = brokers.Where(IsUnfinished).Select(static broker => broker.Id).ToArray();
        if (draining.Length == 0)
        {
            return;
        }

        var active = brokers.Count(static broker => !broker.IsDraining);
        var partitions = await context.TryLookUpAsync(token => FindVotersAsync(cluster, token), cancellationToken);
        foreach (var id in draining)
        {
            var blocked = partitions.Where(voters => voters.Count > active && voters.Contains(id)).ToArray();
            if (blocked.Length > 0)
            {
                context.Warn(
                    $"The drain of broker {id} cannot finish: moving {HumanFormat.Count(blocked.Length, "partition")} "
                    + $"needs {HumanFormat.Count(blocked.Max(static voters => voters.Count), "active broker")}, and "
                    + $"the cluster has {active}. Add a broker, or run `clusterlog broker undrain {id}`.");
            }
        }
    }

    public static bool IsUnfinished(BrokerDescription broker) => broker is { IsDraining: true, Replicas: > 0 };

    // Only the status includes internal topics. A partition that is moving can have extra voters, and is not blocked.
    private static async Task<IReadOnlyList<HashSet<BrokerId>>> FindVotersAsync(
        ICluster cluster, CancellationToken cancellationToken)
    {
        var before = await cluster.ListMovesAsync(cancellationToken);
        var status = await cluster.GetClusterStatusAsync(cancellationToken);
        var after = await cluster.ListMovesAsync(cancellationToken);
        var moving = before.Concat(after).Select(static move => move.Partition).ToHashSet();
        return
        [
            .. from one in status.Groups
               where one is { Topic: not null, Leader: not null } && !moving.Contains(new(one.Topic, one.Partition))
               select one.Followers.Where(static follower => follower.IsVoter)
                   .Select(static follower => follower.BrokerId).Append(one.Leader.GetValueOrDefault()).ToHashSet(),
        ];
    }
}
