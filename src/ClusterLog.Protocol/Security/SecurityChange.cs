using System.Security.Cryptography;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>One atomic change of users, ACLs or quotas. Fields that the action does not use are empty.</summary>
[WireRecord]
internal sealed partial record SecurityChange(SecurityAction Action, string User = "")
{
    [WireField]
    public IReadOnlyList<string> Roles { get; init; } = [];

    [WireField]
    public IReadOnlyList<ScramVerifier> Verifiers { get; init; } = [];

    [WireField]
    public IReadOnlyList<AclEntry> Acls { get; init; } = [];

    [WireField]
    public Quota Quota { get; init; }

    /// <summary>An access key's id: 20 letters or digits.</summary>
    [WireOptional(When = nameof(HasKey))]
    public string KeyId { get; init; } = "";

    /// <summary>A new access key's secret: 40 characters.</summary>
    [WireOptional(WithPrevious = true)]
    public string KeySecret { get; init; } = "";

    private bool HasKey => KeyId.Length > 0;

    /// <summary>A change id. Never seeded: two clients with one seed would drop each other's changes as retries.</summary>
    public static long NewId() => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1;

    /// <summary>Omits the verifiers and the secret.</summary>
    public override string ToString() => Action.ToString();
}
