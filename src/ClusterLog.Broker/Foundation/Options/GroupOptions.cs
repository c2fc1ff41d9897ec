namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Consumer groups. The cluster's: that of the broker which leads a group's coordinator counts.</summary>
internal sealed class GroupOptions
{
    /// <summary>The broker that first needs a coordinator decides.</summary>
    [Setting("Number of group coordinators. Fixed when the first consumer group is used.", Min = "1", Max = "256")]
    public int Coordinators { get; set; } = 16;

    [Setting("Maximum groups per coordinator. Idle groups without offsets are evicted first; further groups fail with "
        + "TooManyGroups.",
        Min = "1", Max = "1,000,000")]
    public int GroupsMax { get; set; } = 10_000;

    [Setting("Maximum members per group. Further joins fail with TooManyGroups.", Min = "1", Max = "10,000")]
    public int MembersMax { get; set; } = 1_000;

    /// <summary>It also limits the partitions that a group consumes. The log names the topics beyond it.</summary>
    [Setting("Maximum partitions that a group consumes or has offsets for. More fail with TooManyGroups.",
        Min = "1", Max = "1,000,000")]
    public int OffsetsMax { get; set; } = 100_000;

    [Setting("Minimum session timeout. Shorter ones fail with InvalidArgument.")]
    public TimeSpan SessionMin { get; set; } = TimeSpan.FromSeconds(1);

    [Setting("Maximum session timeout. Longer ones fail with InvalidArgument.", Min = "1 s", Max = "30 min")]
    public TimeSpan SessionMax { get; set; } = TimeSpan.FromMinutes(30);

    [Setting("How long an unused group and its offsets are kept.", Min = "1 min", Max = "87600 h")]
    public TimeSpan OffsetsRetention { get; set; } = TimeSpan.FromDays(7);

    [Setting("How long an empty classic Kafka group waits for more members before it rebalances.",
        Min = "0 s", Max = "1 min")]
    public TimeSpan KafkaInitialDelay { get; set; } = TimeSpan.FromMilliseconds(500);

    [Setting("Session timeout of Kafka consumers with group.protocol=consumer.", Min = "3 s", Max = "30 min")]
    public TimeSpan KafkaSession { get; set; } = TimeSpan.FromSeconds(45);

    [Setting("In a grown topic, how long new partitions wait for a Kafka group's next commit in their parent.",
        Min = "100 ms", Max = "1 h")]
    public TimeSpan ParentCommitTimeout { get; set; } = TimeSpan.FromSeconds(30);
}
