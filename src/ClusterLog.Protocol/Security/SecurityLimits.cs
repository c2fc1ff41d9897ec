namespace ClusterLog.Protocol.Security;

/// <summary>Limits of the replicated security state. Replicas must agree on them, so changing one needs a feature level.</summary>
internal static class SecurityLimits
{
    public const int UsersMax = 5_000;
    public const int QuotasMax = 5_000;
    public const int AccessKeysMax = 5_000;
    public const int TenantsMax = 500;
    public const int AclsMax = 10_000;
    public const int AclsPerChangeMax = 100;
    public const int RolesPerUserMax = 16;
    public const int NameBytesMax = 256;
    public const int RoleBytesMax = 64;
    public const int SaltBytesMax = 64;

    /// <summary>A tenant with a limit on definitions may use one part in this many of each coordinator.</summary>
    public const int TenantShares = 4;

    /// <summary>A retry is recognized until this many later changes have been applied.</summary>
    public const int RecentChangesMax = 1_024;
}
