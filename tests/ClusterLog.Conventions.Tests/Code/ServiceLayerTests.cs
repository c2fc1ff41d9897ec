using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

public class ServiceLayerTests
{
    private static IEnumerable<SourceFile> Services => In("src/ClusterLog.Broker/Services/").Concat(
        In("src/ClusterLog.Features/").Where(file => FolderGraph.LayerOf(file) is not ("Native" or "")));

    [Fact]
    public void Services_UseNoMessagesFramesOrCodecs()
    {
        var wire = TypesIn("Frames").Concat(TypesIn("Serialization"))
            .Concat(TypesIn("Messages").Where(name => name.EndsWith("Request", StringComparison.Ordinal)
                || name.EndsWith("Response", StringComparison.Ordinal) || name.StartsWith("Api", StringComparison.Ordinal)))
            .Append("ApiKey") // Generated.
            .ToHashSet();
        Assert.Superset(new HashSet<string> { "ProduceRequest", "WireReader", "LeaderHint", "ApiKey" }, wire);
        Report.None(
            "Every protocol calls the services, so wire types stay in Native:",
            from file in Services
            from name in file.Nodes<SimpleNameSyntax>()
            where wire.Contains(name.Identifier.Text)
            select file.At(name));
    }

    [Fact]
    public void ServiceCalls_TakeTheCallersRequestFirst()
    {
        var calls = (
            from file in Services
            from method in file.Nodes<MethodDeclarationSyntax>()
            where method.Modifiers.Any(SyntaxKind.PublicKeyword)
                && method.Parent is ClassDeclarationSyntax type && type.Identifier.Text.EndsWith("Service", StringComparison.Ordinal)
            select (Place: file.At(method), First: method.ParameterList.Parameters.FirstOrDefault()?.Type?.ToString())).ToList();
        Assert.NotEmpty(calls);
        Report.None("The first parameter is a ServiceRequest:", calls.Where(call => call.First != "ServiceRequest").Select(call => call.Place));
    }

    private static IEnumerable<SourceFile> In(string folder) => SourceFile.All.Where(file => file.Path.StartsWith(folder, StringComparison.Ordinal));

    private static IEnumerable<string> TypesIn(string folder) =>
        from file in In($"src/ClusterLog.Protocol/{folder}/")
        from type in file.Nodes<BaseTypeDeclarationSyntax>()
        where type.Parent is not BaseTypeDeclarationSyntax
        select type.Identifier.Text;
}
