using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal sealed record SubscriptionSettingsChange
{
    public long? LeaseMs { get; init; }

    public int? FailuresMax { get; init; }

    public long? BackoffMs { get; init; }

    public long? BackoffMaxMs { get; init; }

    public long? JitterMs { get; init; }

    public string? DeadLetterTopic { get; init; }

    public int? InFlightMax { get; init; }

    public bool? IsByKey { get; init; }

    public bool? IsWeighted { get; init; }

    public string? RoutingKeys { get; init; }

    public string? Filter { get; init; }

    public bool? IsParking { get; init; }

    public DepthLimitsChange? Depth { get; init; }

    public QueuePolicy Policy { get; init; } = QueuePolicy.None;

    public bool IsWide => (IsByKey ?? IsWeighted ?? IsParking) is not null || (RoutingKeys ?? Filter) is not null;

    public SubscriptionSettings ApplyTo(SubscriptionSettings settings) => settings with
    {
        LeaseMs = LeaseMs ?? settings.LeaseMs,
        FailuresMax = FailuresMax ?? settings.FailuresMax,
        BackoffMs = BackoffMs ?? settings.BackoffMs,
        BackoffMaxMs = BackoffMaxMs ?? settings.BackoffMaxMs,
        JitterMs = JitterMs ?? settings.JitterMs,
        DeadLetterTopic = DeadLetterTopic ?? settings.DeadLetterTopic,
        InFlightMax = InFlightMax ?? settings.InFlightMax,
        IsByKey = IsByKey ?? settings.IsByKey,
        IsWeighted = IsWeighted ?? settings.IsWeighted,
        RoutingKeys = RoutingKeys ?? settings.RoutingKeys,
        Filter = Filter ?? settings.Filter,
        IsParking = IsParking ?? settings.IsParking,
        Depth = Depth?.ApplyTo(settings.Depth) ?? settings.Depth,
        Policy = Policy.ApplyTo(settings.Policy),
    };

    public string? RefuseOver(SubscriptionSettings settings, bool mayChangeDeadLetters = false)
    {
        var after = ApplyTo(settings);
        return mayChangeDeadLetters || after.DeadLetterTopic == settings.DeadLetterTopic
            ? after.Refuse()
            : "dead.letter.topic is decided when a subscription is created; "
                + $"found a change to '{after.DeadLetterTopic}'";
    }
}
