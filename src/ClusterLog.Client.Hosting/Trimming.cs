using System.Diagnostics.CodeAnalysis;

namespace ClusterLog.Client.Hosting;

/// <summary>The members that trimming and Native AOT must keep.</summary>
internal static class Trimming
{
    public const DynamicallyAccessedMemberTypes Service = DynamicallyAccessedMemberTypes.PublicConstructors;
    public const DynamicallyAccessedMemberTypes Options = DynamicallyAccessedMemberTypes.PublicProperties;
}
