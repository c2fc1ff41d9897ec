using ClusterLog.Protocol.Links;

namespace ClusterLog.Cli.Output;

internal sealed record LinkDefinitionJson(
    IReadOnlyList<string> Bootstrap,
    IReadOnlyList<string> Topics,
    IReadOnlyList<string> ExcludedTopics,
    IReadOnlyList<string> Groups,
    IReadOnlyList<string> ExcludedGroups,
    long BytesPerSecond,
    int Replicas,
    bool CopiesAcls,
    bool CopiesSchemas,
    bool UsesTls,
    string User,
    string Mechanism,
    string RegistryUrl,
    string RegistryUser,
    string TokenUrl,
    string TokenScope,
    string SaslExtensions,
    bool FencesSource)
{
    public static LinkDefinitionJson From(LinkDefinition link) => new(
        link.Bootstrap,
        link.Topics,
        link.ExcludedTopics,
        link.Groups,
        link.ExcludedGroups,
        link.BytesPerSecond,
        link.Replicas,
        link.CopiesAcls,
        link.CopiesSchemas,
        link.UsesTls,
        link.User,
        link.Mechanism,
        link.RegistryUrl,
        link.RegistryUser,
        link.TokenUrl,
        link.TokenScope,
        link.SaslExtensions,
        link.FencesSource);
}
