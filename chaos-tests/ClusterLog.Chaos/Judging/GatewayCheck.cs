using ClusterLog.Chaos.Workloads.Gateways;

namespace ClusterLog.Chaos.Judging;

/// <summary>Checks what went through a gateway.</summary>
internal static class GatewayCheck
{
    public static CheckResult Run(GatewayAudit audit)
    {
        var findings = new Findings();
        Array.ForEach(audit.Lost, body => findings.Add($"message {body} was confirmed and never consumed"));
        Array.ForEach(audit.Invented, body => findings.Add($"message {body} was delivered and never sent"));
        Array.ForEach(audit.Disordered, what => findings.Add($"message {what}"));
        if (audit.Confirmed == 0)
        {
            findings.Add($"no message was confirmed");
        }

        return findings.Conclude(
            $"{audit.Protocol} gateway", "No confirmed message is lost.", $"{audit.Confirmed:N0} confirmed, {audit.Duplicates:N0} duplicates", audit.Confirmed);
    }
}
