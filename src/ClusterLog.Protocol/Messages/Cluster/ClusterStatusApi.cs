using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Returns one broker's view of the cluster, and its own replicas.</summary>
[WireRequest<ClusterStatusResponse>(8)]
internal sealed partial record ClusterStatusRequest
{
    /// <summary>List only the replicas of these topics, and add <c>summary</c>. Older brokers list all.</summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public IReadOnlyList<string>? Topics { get; init; }

    /// <summary>Also list up to this many failed, leaderless or under-replicated replicas per shard.</summary>
    [WireOptional(WithPrevious = true)]
    public int UnhealthyMax { get; init; }

    /// <summary>Also add <c>details</c>, which can take 2 s.</summary>
    [WireOptional]
    public bool WantsDetails { get; init; }
}

/// <summary>One broker's view of the cluster.</summary>
/// <param name="BrokerId">The answering broker.</param>
/// <param name="UptimeMs">Time since it started.</param>
/// <param name="ControllerId">The metadata leader; 0: unknown.</param>
/// <param name="Replicas">The answering broker's replicas.</param>
[WireRecord]
internal sealed partial record ClusterStatusResponse(
    string ClusterId,
    int BrokerId,
    string ServerVersion,
    long UptimeMs,
    int ControllerId,
    IReadOnlyList<StatusBroker> Brokers,
    IReadOnlyList<StatusReplica> Replicas)
{
    /// <summary>The answering broker's health.</summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public StatusHealth? Health { get; init; }

    /// <summary>
    /// Internal, dead-letter and reply topics yet to gain replicas on added brokers; needs <c>wantsIds</c>.
    /// </summary>
    [WireOptional]
    public IReadOnlyList<string> TopicsLackingReplicas { get; init; } = [];

    /// <summary>Only if the request has <c>topics</c>.</summary>
    [WireOptional(IfNull = NullField.OmitRest)]
    public StatusSummary? Summary { get; init; }

    /// <summary>Only if the request has <c>wantsDetails</c>.</summary>
    [WireOptional]
    public StatusDetails? Details { get; init; }
}
