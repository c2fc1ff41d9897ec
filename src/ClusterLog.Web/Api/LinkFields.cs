using ClusterLog.Protocol.Links;

namespace ClusterLog.Web.Api;

/// <summary>The optional fields of a link in a request. A missing field keeps its stored or default value.</summary>
internal class LinkFields
{
    public string[]? Bootstrap { get; init; }

    public string[]? Topics { get; init; }

    public string[]? ExcludedTopics { get; init; }

    public string[]? Groups { get; init; }

    public string[]? ExcludedGroups { get; init; }

    public long? BytesPerSecond { get; init; }

    public int? Replicas { get; init; }

    public bool? CopiesAcls { get; init; }

    public bool? CopiesSchemas { get; init; }

    public bool? FencesSource { get; init; }

    public bool? UsesTls { get; init; }

    public string? CaCertificates { get; init; }

    public string? ClientCertificate { get; init; }

    public string? ClientKey { get; init; }

    public string? User { get; init; }

    public string? Password { get; init; }

    public string? Mechanism { get; init; }

    public string? TokenUrl { get; init; }

    public string? TokenScope { get; init; }

    public string? SaslExtensions { get; init; }

    public string? RegistryUrl { get; init; }

    public string? RegistryUser { get; init; }

    public string? RegistryPassword { get; init; }

    public LinkDefinition ApplyTo(LinkDefinition link) => link with
    {
        Bootstrap = Names(Bootstrap, "bootstrap") ?? link.Bootstrap,
        Topics = Names(Topics, "topics") ?? link.Topics,
        ExcludedTopics = Names(ExcludedTopics, "excludedTopics") ?? link.ExcludedTopics,
        Groups = Names(Groups, "groups") ?? link.Groups,
        ExcludedGroups = Names(ExcludedGroups, "excludedGroups") ?? link.ExcludedGroups,
        BytesPerSecond = BytesPerSecond ?? link.BytesPerSecond,
        Replicas = Replicas ?? link.Replicas,
        CopiesAcls = CopiesAcls ?? link.CopiesAcls,
        CopiesSchemas = CopiesSchemas ?? link.CopiesSchemas,
        FencesSource = FencesSource ?? link.FencesSource,
        UsesTls = UsesTls ?? link.UsesTls,
        CaCertificates = CaCertificates ?? link.CaCertificates,
        ClientCertificate = ClientCertificate ?? link.ClientCertificate,
        User = User ?? link.User,
        Mechanism = Mechanism ?? link.Mechanism,
        TokenUrl = TokenUrl ?? link.TokenUrl,
        TokenScope = TokenScope ?? link.TokenScope,
        SaslExtensions = SaslExtensions ?? link.SaslExtensions,
        RegistryUrl = RegistryUrl ?? link.RegistryUrl,
        RegistryUser = RegistryUser ?? link.RegistryUser,
    };

    public LinkSecrets ToSecrets() =>
        new() { Password = Password ?? "", ClientKey = ClientKey ?? "", RegistryPassword = RegistryPassword ?? "" };

    private static string[]? Names(string[]? names, string field) =>
        names is null ? null : Require.Items(names, field, min: 0, LinkLimits.MirrorsMax);
}
