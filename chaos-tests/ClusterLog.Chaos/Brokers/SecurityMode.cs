namespace ClusterLog.Chaos.Brokers;

/// <summary>The steps from a plaintext cluster to a secure one.</summary>
internal enum SecurityMode
{
    Off,
    Optional,
    Required,
}
