namespace ClusterLog.Broker.State.Metadata;

/// <summary>For code that runs for each batch.</summary>
internal static class CleanupPolicyExtensions
{
    /// <summary>As <see cref="Enum.HasFlag"/>, which boxes both until the runtime has optimized its caller.</summary>
    public static bool Has(this CleanupPolicy policy, CleanupPolicy part) => (policy & part) == part;
}
