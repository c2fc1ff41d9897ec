namespace ClusterLog.Server.Configuration;

/// <content>The settings of consumer groups.</content>
internal static partial class SettingTable
{
    private static IEnumerable<Setting> Groups() =>
    [
        Setting.Number("Groups.Coordinators", null,
            "Number of group coordinators. Fixed when the first consumer group is used.",
            o => o.Groups.Coordinators, (o, v) => o.Groups.Coordinators = v),
        Setting.Number("Groups.GroupsMax", null,
            "Maximum groups per coordinator. Idle groups without offsets are evicted first; "
            + "further groups fail with TooManyGroups.",
            o => o.Groups.GroupsMax, (o, v) => o.Groups.GroupsMax = v),
        Setting.Number("Groups.MembersMax", null, "Maximum members per group. Further joins fail with TooManyGroups.",
            o => o.Groups.MembersMax, (o, v) => o.Groups.MembersMax = v),
        Setting.Number("Groups.OffsetsMax", null,
            "Maximum partitions that a group consumes or has offsets for. More fail with TooManyGroups.",
            o => o.Groups.OffsetsMax, (o, v) => o.Groups.OffsetsMax = v),
        Setting.Time("Groups.SessionMin", null, "Minimum session timeout. Shorter ones fail with InvalidArgument.",
            o => o.Groups.SessionMin, (o, v) => o.Groups.SessionMin = v),
        Setting.Time("Groups.SessionMax", null, "Maximum session timeout. Longer ones fail with InvalidArgument.",
            o => o.Groups.SessionMax, (o, v) => o.Groups.SessionMax = v),
        Setting.Time("Groups.OffsetsRetention", null, "How long an unused group and its offsets are kept.",
            o => o.Groups.OffsetsRetention, (o, v) => o.Groups.OffsetsRetention = v),
        Setting.Time("Groups.KafkaInitialDelay", null, "How long an empty classic Kafka group waits for more members before it rebalances.",
            o => o.Groups.KafkaInitialDelay, (o, v) => o.Groups.KafkaInitialDelay = v),
        Setting.Time("Groups.KafkaSession", null, "Session timeout of Kafka consumers with group.protocol=consumer.",
            o => o.Groups.KafkaSession, (o, v) => o.Groups.KafkaSession = v),
    ];
}
