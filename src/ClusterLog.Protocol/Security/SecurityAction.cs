namespace ClusterLog.Protocol.Security;

/// <summary>The kind of a <see cref="SecurityChange"/>. The numbers are on the wire and in the metadata log.</summary>
internal enum SecurityAction : byte
{
    CreateUser = 1,
    SetPassword = 2,
    DeleteUser = 3,
    GrantRoles = 4,
    RevokeRoles = 5,
    DeleteRoles = 6,
    AddAcls = 7,
    RemoveAcls = 8,
    SetQuota = 9,
    ClearQuota = 10,
    CreateAccessKey = 11,
    DeleteAccessKey = 12,

    /// <summary>Brokers only: creates the user as an admin, unless the cluster has an admin.</summary>
    BootstrapAdmin = 100,

    /// <summary>Brokers only: creates the user or sets its password, and makes it an admin.</summary>
    ResetAdmin = 101,
}
