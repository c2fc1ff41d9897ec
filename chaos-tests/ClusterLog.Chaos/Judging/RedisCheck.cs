using ClusterLog.Chaos.Workloads.Redis;

namespace ClusterLog.Chaos.Judging;

/// <summary>Reports what the Redis clients saw of their stream.</summary>
internal static class RedisCheck
{
    public static CheckResult Run(RedisAudit audit)
    {
        var findings = new Findings();
        Array.ForEach(audit.Violations, violation => findings.Add($"{violation}"));
        return findings.Conclude(
            "Redis stream",
            "Acknowledged entries keep their unique, increasing ids. All are processed, and none after its XACK.",
            $"{audit.Added:N0} added, {audit.Claims:N0} claims, {audit.Acknowledged:N0} confirmed acks",
            Math.Min(audit.Added, audit.Claims));
    }
}
