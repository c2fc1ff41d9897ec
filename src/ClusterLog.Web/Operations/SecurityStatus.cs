namespace ClusterLog.Web.Operations;

/// <summary>Whether one broker checks logins and ACLs.</summary>
internal sealed record SecurityStatus(int Broker, LoginMode Authentication, AclMode Authorization)
{
    public bool AclsEnforced => Authorization == AclMode.Enforce;

    public static SecurityStatus Of(WebOptions options) => new(
        options.BrokerId,
        options.RequiresLogin ? LoginMode.Required : options.AcceptsLogin ? LoginMode.Optional : LoginMode.Off,
        options.Authorization);
}

/// <summary>The setting Authentication.Mode.</summary>
internal enum LoginMode
{
    Off,
    Optional,
    Required,
}

/// <summary>The setting Authorization.Mode.</summary>
internal enum AclMode
{
    Off,
    Audit,
    Enforce,
}
