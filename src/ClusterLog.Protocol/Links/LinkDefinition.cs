using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>What a link copies, and from where. It holds no secrets: see <see cref="LinkSecrets"/>.</summary>
/// <param name="Name">The link's name, in the form of a topic name.</param>
/// <param name="Protocol">The protocol that the source speaks.</param>
/// <param name="Bootstrap">Addresses of the source's brokers, as <c>host:port</c>.</param>
/// <param name="Topics">The topics to copy: names, or patterns in which <c>*</c> stands for any text.</param>
[WireRecord]
public sealed partial record LinkDefinition(
    string Name, LinkProtocol Protocol, IReadOnlyList<string> Bootstrap, IReadOnlyList<string> Topics)
{
    /// <summary>Names or patterns of topics to leave out.</summary>
    [WireField]
    public IReadOnlyList<string> ExcludedTopics { get; init; } = [];

    /// <summary>Names or patterns of the groups whose offsets are copied. Default: all groups.</summary>
    [WireField]
    public IReadOnlyList<string> Groups { get; init; } = ["*"];

    /// <summary>Names or patterns of groups to leave out.</summary>
    [WireField]
    public IReadOnlyList<string> ExcludedGroups { get; init; } = [];

    /// <summary>The bytes per second that all brokers together may fetch. Default: 0, for no limit.</summary>
    [WireField]
    public long BytesPerSecond { get; init; }

    /// <summary>The replica count of new mirror topics. Default: 0, for this cluster's default.</summary>
    [WireField]
    public int Replicas { get; init; }

    /// <summary>Whether ACLs are copied. Default: true.</summary>
    [WireField]
    public bool CopiesAcls { get; init; } = true;

    /// <summary>Whether schemas are copied. From Kafka, that also needs <see cref="RegistryUrl"/>.</summary>
    [WireField]
    public bool CopiesSchemas { get; init; } = true;

    /// <summary>Whether to connect with TLS. The source's certificates and host names are always verified.</summary>
    [WireField]
    public bool UsesTls { get; init; }

    /// <summary>The trusted CAs, as PEM. Default: empty, for those of the brokers' operating system.</summary>
    [WireField]
    [WireCodec(typeof(WireText), WireName = "bin")]
    public string CaCertificates { get; init; } = "";

    /// <summary>The client certificate and its intermediates, as PEM. Default: empty, for none.</summary>
    [WireField]
    [WireCodec(typeof(WireText), WireName = "bin")]
    public string ClientCertificate { get; init; } = "";

    /// <summary>The user to log in as, or the OAuth client id. Default: empty, for no SASL login.</summary>
    [WireField]
    public string User { get; init; } = "";

    /// <summary>
    /// PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, or for Kafka also OAUTHBEARER. Default: empty, for SCRAM-SHA-256. A link
    /// from Kafka then tries both SCRAM variants, and PLAIN only over TLS.
    /// </summary>
    [WireField]
    public string Mechanism { get; init; } = "";

    /// <summary>The URL of a Kafka source's schema registry. Default: empty, for none.</summary>
    [WireField]
    public string RegistryUrl { get; init; } = "";

    /// <summary>The user for Basic authentication at <see cref="RegistryUrl"/>. Default: empty, for none.</summary>
    [WireField]
    public string RegistryUser { get; init; } = "";

    /// <summary>For OAUTHBEARER: the token endpoint that takes the client id and secret.</summary>
    [WireOptional]
    public string TokenUrl { get; init; } = "";

    /// <summary>For OAUTHBEARER: the scopes to request, separated by spaces. Default: empty, for none.</summary>
    [WireOptional]
    public string TokenScope { get; init; } = "";

    /// <summary>For OAUTHBEARER: <c>name=value</c> pairs, separated by commas. Default: empty, for none.</summary>
    [WireOptional]
    public string SaslExtensions { get; init; } = "";

    /// <summary>
    /// Whether a promotion or failover makes its topics read-only at the source, as soon as that can be reached. It
    /// needs a ClusterLog source, and Alter on the topics there. Default: false.
    /// </summary>
    [WireOptional]
    public bool FencesSource { get; init; }

    /// <summary>Whether a URL uses the certificates, even without <see cref="UsesTls"/>.</summary>
    internal bool HasHttpsUrl => RegistryUrl.StartsWith("https:", StringComparison.OrdinalIgnoreCase)
        || TokenUrl.StartsWith("https:", StringComparison.OrdinalIgnoreCase);
}
