using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal sealed record SubscriptionSettings
{
    public const long DurationMsMax = 43_200_000;

    public const int FailuresMaxMax = 1_000;

    public const long Proportional = -1;

    // 2^26 times the shortest pause is beyond the longest, and as many times the longest is far from an overflow.
    private const int DoublingsMax = 26;

    public long LeaseMs { get; init; } = 30_000;

    public int FailuresMax { get; init; } = 5;

    public long BackoffMs { get; init; } = 1_000;

    public long BackoffMaxMs { get; init; } = 60_000;

    public long JitterMs { get; init; } = Proportional;

    public string DeadLetterTopic { get; init; } = string.Empty;

    public int InFlightMax { get; init; }

    public bool IsByKey { get; init; }

    public bool IsWeighted { get; init; }

    public string RoutingKeys { get; init; } = string.Empty;

    public string Filter { get; init; } = string.Empty;

    public bool IsParking { get; init; }

    public DepthLimits Depth { get; init; } = DepthLimits.None;

    public QueuePolicy Policy { get; init; } = QueuePolicy.None;

    public QueueOrder Order => IsByKey ? QueueOrder.Key : IsWeighted ? QueueOrder.Weighted : QueueOrder.Strict;

    public bool IsSorted => IsByKey || RoutingKeys.Length > 0 || Filter.Length > 0;

    public bool IsWide => IsSorted || IsWeighted || IsParking;

    public string? Refuse() => this switch
    {
        { LeaseMs: < 0 or > DurationMsMax } => $"lease must be 0 to 12h; found {LeaseMs} ms",
        { FailuresMax: < 0 or > FailuresMaxMax } => $"failures.max must be 0 to {FailuresMaxMax}; found {FailuresMax}",
        { BackoffMs: < 0 or > DurationMsMax } => $"backoff must be 0 to 12h; found {BackoffMs} ms",
        { BackoffMaxMs: > DurationMsMax } => $"backoff.max must be at most 12h; found {BackoffMaxMs} ms",
        _ when BackoffMaxMs < BackoffMs =>
            $"backoff.max must be at least backoff, which is {BackoffMs} ms; found {BackoffMaxMs} ms",
        { JitterMs: < Proportional or > DurationMsMax } =>
            $"backoff.jitter must be proportional or 0 to 12h; found {JitterMs} ms",
        { DeadLetterTopic: "", FailuresMax: not 0 } =>
            $"dead.letter.topic must be named unless failures.max is 0; found none with failures.max {FailuresMax}",
        { DeadLetterTopic: not "" } when !TopicName.IsValid(DeadLetterTopic) || InternalTopics.IsReserved(DeadLetterTopic) =>
            $"dead.letter.topic must be a name that a client's topic may have; found '{DeadLetterTopic}'",
        { InFlightMax: < 0 } => $"in.flight.max must be at least 0; found {InFlightMax}",
        { IsParking: true, IsByKey: false } => "dead.keys must be skip unless order is key; found park",
        { IsParking: true, DeadLetterTopic: "" } => "dead.keys must be skip without a dead.letter.topic; found park",
        { Policy.DeadLettersDiscards: true, DeadLetterTopic: "" } => "discards must be drop without a dead.letter.topic; found dead-letter",
        _ => Depth.Refuse() ?? RecordFilter.Refuse(RoutingKeys, Filter),
    };

    public long PauseAfter(int failures, double random)
    {
        var pause = Math.Min(BackoffMaxMs, BackoffMs << Math.Min(failures - 1, DoublingsMax));
        return JitterMs == Proportional
            ? (long)(pause * (0.5 + random))
            : Math.Min(BackoffMaxMs, pause + (long)((JitterMs + 1) * random));
    }
}
