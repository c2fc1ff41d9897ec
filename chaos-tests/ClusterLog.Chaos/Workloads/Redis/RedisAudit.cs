namespace ClusterLog.Chaos.Workloads.Redis;

/// <summary>What happened to the entries of the Redis stream.</summary>
/// <param name="Added">The entries whose XADD was acknowledged.</param>
/// <param name="Claims">The deliveries by XAUTOCLAIM.</param>
/// <param name="Acknowledged">The entries with a confirmed XACK.</param>
internal sealed record RedisAudit(int Added, int Claims, int Acknowledged, string[] Violations);
