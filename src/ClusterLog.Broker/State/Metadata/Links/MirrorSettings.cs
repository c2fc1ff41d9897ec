namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Divides a mirror's settings into those that follow the source and the local ones, which concern this cluster's
/// storage and replicas. Part of the replicated state machine.
/// </summary>
internal static class MirrorSettings
{
    private static readonly string[] LocalKafkaNames =
    [
        "remote.storage.enable",
        "remote.log.delete.on.disable",
        KafkaTopicSettings.RemoteCopyDisable,
        KafkaTopicSettings.LocalRetentionBytes,
        KafkaTopicSettings.LocalRetentionMs,
        KafkaTopicSettings.MinInSyncReplicas,
        "leader.replication.throttled.replicas",
        "follower.replication.throttled.replicas",
    ];

    /// <summary>The source's settings, with the local settings and the read-only state of the mirror.</summary>
    public static TopicConfig Merge(TopicConfig source, TopicConfig mirror)
    {
        var local = mirror.KafkaValues.Entries.Where(static entry => LocalKafkaNames.Contains(entry.Key));
        return source with
        {
            RemoteStorage = mirror.RemoteStorage,
            LocalRetentionBytes = mirror.LocalRetentionBytes,
            LocalRetentionMs = mirror.LocalRetentionMs,
            LeaderRacks = mirror.LeaderRacks,
            KafkaValues = new(source.KafkaValues.Without(LocalKafkaNames).Entries.SetItems(local)),
            WasAcked = mirror.WasAcked,
            WasCompacted = mirror.WasCompacted,
            HoldsRedriven = mirror.HoldsRedriven,
            IsRestoring = mirror.IsRestoring,
            MirrorLink = mirror.MirrorLink,
        };
    }

    /// <summary>Why an operator cannot change a topic's settings in this way, or null.</summary>
    public static string? RefuseChange(TopicConfig before, TopicConfig after) =>
        before.IsMirror && Merge(before, after) != after
            ? $"link '{before.MirrorLink}' copies its settings. Change them at the source, or promote the topic first. "
                + "Only remote.storage, local retention, leader.racks and the replicas can be changed here"
            : null;
}
