using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Sasl;

/// <summary>The registered names of the supported SASL mechanisms.</summary>
internal static class SaslMechanisms
{
    public const string ScramSha256 = "SCRAM-SHA-256";
    public const string ScramSha512 = "SCRAM-SHA-512";
    public const string Plain = "PLAIN";
    public const string OAuthBearer = "OAUTHBEARER";
    public const string External = "EXTERNAL";

    /// <summary>Ours: a single-use ticket with which a gateway inside a broker logs in as its caller.</summary>
    public const string Ticket = "CLUSTERLOG-TICKET";

    public static string NameOf(ScramMechanism mechanism) => mechanism == ScramMechanism.Sha256 ? ScramSha256 : ScramSha512;
}
