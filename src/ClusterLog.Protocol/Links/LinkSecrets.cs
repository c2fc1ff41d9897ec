using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>A link's credentials. Brokers store them as a secret, and never return them.</summary>
[WireRecord]
public sealed partial record LinkSecrets
{
    /// <summary>The password of <see cref="LinkDefinition.User"/>, or the OAuth client secret.</summary>
    [WireField]
    public string Password { get; init; } = "";

    /// <summary>The unencrypted PEM key of <see cref="LinkDefinition.ClientCertificate"/>.</summary>
    [WireField]
    [WireCodec(typeof(WireText), WireName = "bin")]
    public string ClientKey { get; init; } = "";

    /// <summary>The password of <see cref="LinkDefinition.RegistryUser"/>.</summary>
    [WireField]
    public string RegistryPassword { get; init; } = "";

    /// <summary>Returns the type's name, without the secrets.</summary>
    public override string ToString() => nameof(LinkSecrets);
}
