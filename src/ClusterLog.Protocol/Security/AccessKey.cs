namespace ClusterLog.Protocol.Security;

/// <summary>Credentials with which an SQS or SNS client acts as a user.</summary>
/// <param name="Id">The access key id.</param>
/// <param name="User">Whose ACLs and quotas apply.</param>
/// <param name="Secret">The secret access key. Null in listings.</param>
public sealed record AccessKey(string Id, string User, string? Secret)
{
    internal const int IdLength = 20;
    internal const int SecretLength = 40;

    /// <summary>Omits the secret.</summary>
    public override string ToString() => $"{Id} of {User}";
}
