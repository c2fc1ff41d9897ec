using System.Security.Cryptography;

namespace ClusterLog.Protocol.Security;

/// <summary>One atomic change of users, ACLs or quotas. Fields that the action does not use are empty.</summary>
internal sealed record SecurityChange(SecurityAction Action, string User = "")
{
    public IReadOnlyList<string> Roles { get; init; } = [];

    public IReadOnlyList<ScramVerifier> Verifiers { get; init; } = [];

    public IReadOnlyList<AclEntry> Acls { get; init; } = [];

    public Quota Quota { get; init; }

    public string KeyId { get; init; } = "";

    public string KeySecret { get; init; } = "";

    /// <summary>A change id. Never seeded: two clients with one seed would drop each other's changes as retries.</summary>
    public static long NewId() => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1;

    /// <summary>For the audit log; omits the verifiers and the secret.</summary>
    public override string ToString() =>
        $"{Action} {KeyId}{string.Join(", ", Roles)}{string.Join("; ", Acls)}{(Quota == default ? "" : Quota)}".TrimEnd();
}
