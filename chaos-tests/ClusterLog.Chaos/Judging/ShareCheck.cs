using ClusterLog.Chaos.Workloads.Kafka;

namespace ClusterLog.Chaos.Judging;

/// <summary>Checks what Kafka's share consumers were given.</summary>
internal static class ShareCheck
{
    public static CheckResult Run(ShareAudit audit)
    {
        var findings = new Findings();
        Array.ForEach(audit.Lost, value => findings.Add($"record {value} was acknowledged and never consumed"));
        Array.ForEach(audit.Repeated, value => findings.Add($"record {value} came again after a confirmed accept"));
        if (audit.Accepted == 0)
        {
            findings.Add($"no accept was confirmed");
        }

        return findings.Conclude(
            "Share group",
            "No acknowledged record is lost, and none is delivered again after a confirmed accept.",
            $"{audit.Produced:N0} produced, {audit.Deliveries:N0} deliveries, {audit.Accepted:N0} confirmed accepts",
            audit.Produced);
    }
}
