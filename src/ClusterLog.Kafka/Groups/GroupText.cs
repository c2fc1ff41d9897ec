using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Groups;

/// <summary>Kafka's names for group states and types.</summary>
internal static class GroupText
{
    public static string TypeOf(KafkaGroupSummary group) =>
        group.IsShare ? "share" : group.Phase is null ? "consumer" : "classic";

    public static string StateOf(KafkaGroupSummary group) => group is { Phase: null, State: GroupState.Rebalancing }
        ? group.IsPlanned ? "Reconciling" : "Assigning"
        : ClassicStateOf(group);

    /// <summary>For APIs that know only classic groups.</summary>
    public static string ClassicStateOf(KafkaGroupSummary group) => group switch
    {
        { State: GroupState.Empty } => "Empty",
        { State: GroupState.Stable } => "Stable",
        { Phase: ClassicPhase.Syncing } => "CompletingRebalance",
        _ => "PreparingRebalance",
    };

    public static string? OrNull(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
