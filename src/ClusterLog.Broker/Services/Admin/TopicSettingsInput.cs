using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Turns the topic settings of a request into what this cluster can store and this broker can honor.</summary>
internal sealed class TopicSettingsInput(MetadataSnapshot snapshot, CoreOptions options)
{
    /// <summary>The limit on all topics' <see cref="KafkaValues"/>. The metadata must fit one peer frame.</summary>
    public const int KafkaValueBytesMax = 8 << 20;

    public TopicSettingsInput(ClientServices services)
        : this(services.Metadata.Snapshot, services.Options)
    {
    }

    /// <param name="settings">Our names or Kafka's.</param>
    /// <param name="replicas">The replica count, or 0 for the default.</param>
    /// <exception cref="BrokerException">InvalidArgument: an unknown or repeated name, or a bad value.</exception>
    public TopicConfig ForNewTopic(IReadOnlyList<KeyValuePair<string, string>> settings, int replicas)
    {
        replicas = replicas > 0 ? replicas : Math.Min(options.Topics.ReplicasDefault, snapshot.Brokers.Count);
        return TopicConfigText.ForNewTopic(Parse(settings, TopicConfig.Default, [replicas]));
    }

    /// <inheritdoc cref="ForNewTopic" path="/exception"/>
    public TopicConfigChange ForChange(string name, IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var topic = snapshot.Topics.GetValueOrDefault(name);
        return topic is null
            ? Parse(settings, TopicConfig.Default, [1])
            : Parse(settings, topic.Config, [topic.ReplicaCount, .. topic.Partitions.Select(CountOf)]);

        int CountOf(PartitionInfo partition) => partition.ReplicaCountIn(snapshot);
    }

    private TopicConfigChange Parse(
        IReadOnlyList<KeyValuePair<string, string>> settings, TopicConfig before, int[] replicaCounts)
    {
        var change = TopicConfigText.ParseChange(settings);

        // A topic that asked for two replicas and got three can have a value above its majority. Tools set it again.
        var isKept = change.Values.KafkaValues.Find(KafkaTopicSettings.MinInSyncReplicas)
            == before.KafkaValues.Find(KafkaTopicSettings.MinInSyncReplicas);
        foreach (var replicas in isKept ? [] : replicaCounts.Distinct())
        {
            TopicDescriptors.Table.ThrowIfInvalid(MinInSyncRule.Refuse(change.Values, replicas));
        }

        var canStoreText = snapshot.FeatureLevel >= FeatureLevel.KafkaTools
            || (snapshot.ClusterId != 0 && FeatureGate.IsAboutToRise(FeatureLevel.KafkaTools, snapshot));
        change = canStoreText ? settings.Aggregate(change, KeepText) : WithoutNewDefaults(change);

        // Kafka's AlterConfigs resets every setting that it omits, which must work before the schema settings exist.
        change = snapshot.FeatureLevel >= FeatureLevel.Schemas ? change : WithoutDefaults(change, FeatureLevel.Schemas);
        if (!FeatureGate.IsAboutToRise(FeatureLevel.TieringOff, snapshot) || snapshot.ClusterId == 0)
        {
            if (TopicConfigRules.RefuseTieringOff(snapshot, change.ApplyTo(before)) is { } problem)
            {
                throw new BrokerException(ErrorCode.FeatureLevelTooLow, $"{problem}.");
            }
        }

        TopicConfigText.RequireSupported(change.Values, options);
        TopicDescriptors.Table.ThrowIfInvalid(RefuseGrowth(before.KafkaValues, change.ApplyTo(before).KafkaValues));
        return change;
    }

    // Older brokers cannot store the newer settings. Leave out those that ask for what the topic does anyway, so that
    // only the others fail with FeatureLevelTooLow.
    private static TopicConfigChange WithoutNewDefaults(TopicConfigChange change)
    {
        var unneeded = change.Values.KafkaValues.Entries
            .Where(hint => hint.Value is null
                || hint.Key == KafkaTopicSettings.MinInSyncReplicas
                || change.Values.KafkaValues.Find(hint.Key) == KafkaTopicSettings.Find(hint.Key)!.Default);
        var hints = change.Values.KafkaValues.Without(unneeded.Select(static hint => hint.Key));
        var values = change.Values with { KafkaValues = hints };
        return WithoutDefaults(change with { Values = values }, FeatureLevel.KafkaTools);
    }

    private static TopicConfigChange WithoutDefaults(TopicConfigChange change, int fromLevel)
    {
        var defaults = change.Named.Where(setting =>
            setting.Needed(change.Values).Level >= fromLevel && !setting.Differs(change.Values, TopicConfig.Default));
        return change with { Named = change.Named.Except(defaults) };
    }

    // Tools compare what they set with what they read back, so keep a value that the property alone would not show.
    private TopicConfigChange KeepText(TopicConfigChange change, KeyValuePair<string, string> given)
    {
        if (KafkaTopicSettings.FindGiven(given.Key) is not { Descriptor: { } descriptor } setting
            || setting.Values.Normalize(given.Value) is null)
        {
            return change;
        }

        // Kafka has no upper limit. Producers get an error for a record above ours, so nothing is lost.
        if (setting.Name == KafkaTopicSettings.MaxMessageBytes)
        {
            change = change.With(TopicDescriptors.MaxRecordBytes, change.Values.RecordBytesMax(options.Limits));
        }

        // TopicConfig allows local retention without remote storage only if it has the text.
        var isShown = setting.Name
                is not (KafkaTopicSettings.LocalRetentionMs or KafkaTopicSettings.LocalRetentionBytes)
            && descriptor.Differs(change.Values, TopicConfig.Default)
            && descriptor.FormatForKafka(change.Values, options.Limits) == given.Value;
        return isShown ? change : change.WithKafkaValue(setting.Name, given.Value);
    }

    private string? RefuseGrowth(KafkaValues before, KafkaValues after)
    {
        var growth = after.SizeBytes - before.SizeBytes;
        return growth > 0
            && snapshot.Topics.Values.Sum(static topic => (long)topic.Config.KafkaValues.SizeBytes) + growth
                is > KafkaValueBytesMax and var total
            ? $"the stored Kafka settings of all topics would take {total} bytes, and the limit is "
                + $"{KafkaValueBytesMax}; delete those that are not needed, such as lists of throttled replicas"
            : null;
    }
}
