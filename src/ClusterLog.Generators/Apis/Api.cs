using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Apis;

/// <summary>What a <c>[WireRequest]</c> attribute declares.</summary>
internal sealed record Api(string Name, short Key, short Version, short VersionMin, int Quota, Location Location)
{
    private const string Suffix = "Request";

    /// <summary>Null if the type's name does not give the API a name.</summary>
    public static Api? Of(ISymbol request, AttributeData attribute)
    {
        if (request.Name == Suffix || !request.Name.EndsWith(Suffix, StringComparison.Ordinal))
        {
            return null;
        }

        return new(
            request.Name.Substring(0, request.Name.Length - Suffix.Length),
            attribute.ConstructorArguments.FirstOrDefault().Value as short? ?? 0,
            attribute.Named<short?>("Version") ?? 1,
            attribute.Named<short?>("VersionMin") ?? 1,
            attribute.Named<int>("Quota"),
            request.Locations[0]);
    }
}
