using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Security;

/// <summary>Credentials that authenticate an SQS, SNS or Kinesis client as a user.</summary>
/// <param name="Id">The access key id.</param>
/// <param name="User">The user whose ACLs and quotas apply.</param>
/// <param name="Secret">The secret access key. Null in listings.</param>
[WireRecord]
public sealed partial record AccessKey(
    string Id,
    string User,
    [WireCodec(typeof(AccessKey), Read = "ReadSecret", Write = "WriteSecret", WireName = "str")] string? Secret)
{
    internal const int IdLength = 20;
    internal const int SecretLength = 40;

    /// <summary>Returns the access key id and the user name, without the secret.</summary>
    public override string ToString() => $"{Id} of {User}";

    // A missing secret is the empty string on the wire.
    private static string? ReadSecret(ref WireReader reader) =>
        reader.ReadString() is not "" and var text ? text : null;

    private static void WriteSecret(ref WireWriter writer, string? secret) => writer.Write(secret ?? "");
}
