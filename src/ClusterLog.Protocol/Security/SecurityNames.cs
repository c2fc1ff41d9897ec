namespace ClusterLog.Protocol.Security;

/// <summary>Names with a fixed meaning in accounts and ACLs.</summary>
public static class SecurityNames
{
    /// <summary>Any user, host or resource.</summary>
    public const string Any = "*";

    /// <summary>The built-in role that may do everything, and the name of its first user.</summary>
    public const string Admin = "admin";

    /// <summary>The user name of a caller that has not logged in.</summary>
    public const string Anonymous = "ANONYMOUS";

    /// <summary>Starts a principal that names a user.</summary>
    public const string UserPrefix = "User:";

    /// <summary>Starts a principal that names a role.</summary>
    public const string RolePrefix = "Role:";
}
