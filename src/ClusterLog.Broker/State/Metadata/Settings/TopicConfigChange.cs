using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A change of a topic's settings.</summary>
internal sealed record TopicConfigChange() : SettingsChange<TopicConfig>(TopicConfig.Default)
{
    /// <summary>The new durability, or null if the change does not name it.</summary>
    public Durability? Durability => Named.Contains(TopicDescriptors.Durability) ? Values.Durability : null;

    /// <summary>Whether it names a setting that brokers below feature level 3 cannot change.</summary>
    public bool IsWide => Durability is not null || Named.Contains(TopicDescriptors.MaxRecordBytes);

    /// <summary>A copy that also changes this setting.</summary>
    public TopicConfigChange With<T>(Setting<TopicConfig, T> setting, T value) =>
        this with { Values = setting.Set(Values, value), Named = Named.Add(setting) };

    /// <summary>A copy that also sets an entry of <see cref="TopicConfig.KafkaValues"/>. Null removes it.</summary>
    public TopicConfigChange WithKafkaValue(string name, string? value) => this with
    {
        Values = Values with { KafkaValues = Values.KafkaValues.With(name, value) },
        Named = Named.Add(TopicDescriptors.KafkaValues),
    };

    /// <summary>Also forgets the earlier Kafka text of each setting that changes.</summary>
    public override TopicConfig ApplyTo(TopicConfig settings)
    {
        var outdated = Named.Select(static setting => setting.Kafka?.Name).OfType<string>();
        return base.ApplyTo(settings with { KafkaValues = settings.KafkaValues.Without(outdated) });
    }

    /// <summary>Why a topic cannot take a change, or null. Part of the replicated state machine.</summary>
    /// <param name="config">The topic's settings.</param>
    /// <param name="after">Its settings after the change.</param>
    /// <param name="mayChangeDurability">
    /// Whether the command also changes the durability in the partitions' logs. Otherwise a follower that missed the
    /// change would acknowledge records that it has only in memory.
    /// </param>
    public static string? RefuseTransition(TopicConfig config, TopicConfig after, bool mayChangeDurability)
    {
        var isDurabilityKept = after.Durability == config.Durability;
        if (!isDurabilityKept && !mayChangeDurability)
        {
            return $"durability cannot be changed below feature level {FeatureLevel.Settings}";
        }

        return TopicDescriptors.Table.RefuseChange(config, after)
            ?? after.Refuse()
            ?? (config.Cleanup.Has(CleanupPolicy.Compact) && isDurabilityKept ? null : after.RefuseNew());
    }
}
