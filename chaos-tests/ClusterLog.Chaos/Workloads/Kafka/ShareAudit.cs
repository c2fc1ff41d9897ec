namespace ClusterLog.Chaos.Workloads.Kafka;

/// <summary>What the share consumers of a run were given, by record value.</summary>
/// <param name="Produced">Records whose write was acknowledged.</param>
/// <param name="Accepted">Records whose accept a broker confirmed.</param>
/// <param name="Lost">Produced, and never accepted by a consumer.</param>
/// <param name="Repeated">Delivered again after a confirmed accept.</param>
internal sealed record ShareAudit(int Produced, int Accepted, long Deliveries, string[] Lost, string[] Repeated);
