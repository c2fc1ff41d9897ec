using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>The partitions to list, and the brokers that hold each.</summary>
internal sealed class Placements(
    Dictionary<TopicPartition, IReadOnlyList<int>> replicas, Dictionary<TopicPartition, int> leaders)
{
    /// <summary>Per broker shard. Partitions without a leader or on a broker that is down are listed regardless.</summary>
    private const int UnhealthyMax = 200;

    /// <summary>How long to keep the list: its cost grows with the cluster, so 10,000 partitions are listed every 30 seconds.</summary>
    public TimeSpan Lifetime => TimeSpan.FromMilliseconds(3 * leaders.Count);

    public static async Task<Placements> LoadAsync(Admin admin, bool onlyUnhealthy, CancellationToken cancellationToken)
    {
        var status = onlyUnhealthy ? await admin.PollStatusAsync([], UnhealthyMax, cancellationToken) : null;
        var down = (status?.Brokers ?? []).Where(static broker => !broker.IsReachable).Select(static broker => broker.Id.Value).ToHashSet();
        var replicas = new Dictionary<TopicPartition, IReadOnlyList<int>>();

        // Older brokers ignore the selection and report healthy groups too.
        foreach (var group in (status?.Groups ?? []).Where(IsUnhealthyPartition))
        {
            replicas[new(group.Topic!, group.Partition)] = MembersOf(group);
        }

        var leaders = new Dictionary<TopicPartition, int>();
        var topics = (await admin.ListPlacementsAsync(cancellationToken)).Topics;
        foreach (var topic in topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var key = new TopicPartition(topic.Name, partition.Partition);
                leaders[key] = partition.LeaderId;
                if (!onlyUnhealthy || partition.LeaderId == 0 || down.Overlaps(partition.Replicas) || replicas.ContainsKey(key))
                {
                    replicas[key] = partition.Replicas;
                }
            }
        }

        return new(replicas, leaders);
    }

    /// <summary>The leader's id when the list was made; 0 if there was none.</summary>
    public int LeaderOf(TopicPartition partition) => leaders.GetValueOrDefault(partition);

    /// <summary>The partitions on one broker, or on any, in order.</summary>
    public TopicPartition[] On(int? broker) =>
    [
        .. replicas.Keys.Where(key => broker is null || replicas[key].Contains(broker.Value))
            .OrderBy(static key => key.Topic, StringComparer.Ordinal).ThenBy(static key => key.Partition),
    ];

    /// <summary>The assigned brokers, then any other that still holds a replica.</summary>
    public IReadOnlyList<int> ReplicasOf(TopicPartition partition, GroupStatus? group) =>
        [.. replicas.GetValueOrDefault(partition, []).Union(group is null ? [] : MembersOf(group))];

    private static bool IsUnhealthyPartition(GroupStatus group) => group.Topic is not null
        && (group.Leader is null || group.IsUnderReplicated || group.Replicas.Any(static replica => replica.Role == ReplicaRole.Failed));

    private static int[] MembersOf(GroupStatus group) =>
        [.. group.Replicas.Select(static replica => replica.BrokerId.Value).Union(group.Followers.Select(static follower => follower.BrokerId.Value))];
}
