namespace ClusterLog.Broker.State.Metadata;

/// <summary>A change of a subscription's settings.</summary>
internal sealed record SubscriptionSettingsChange() : SettingsChange<SubscriptionSettings>(SubscriptionSettings.Default)
{
    /// <summary>The new dead-letter topic; empty if it is removed or does not change.</summary>
    public string DeadLetterTopic => Values.DeadLetterTopic;

    /// <summary>Why a subscription cannot take this change, or null. Part of the replicated state machine.</summary>
    /// <remarks>A dead letter that is in flight while its topic changes could end up in both topics.</remarks>
    public string? RefuseOver(SubscriptionSettings settings, bool mayChangeDeadLetters = false)
    {
        var after = ApplyTo(settings);
        return mayChangeDeadLetters || after.DeadLetterTopic == settings.DeadLetterTopic
            ? SubscriptionDescriptors.Table.RefuseChange(settings, after) ?? after.Refuse()
            : "dead.letter.topic cannot be changed on a subscription to a pattern, or before all brokers are upgraded";
    }
}
