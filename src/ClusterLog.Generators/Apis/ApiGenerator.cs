using System.Collections.Immutable;
using ClusterLog.Generators.Records;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Generators.Apis;

/// <summary>Generates the codec of each <c>[WireRequest]</c>, and from them <c>ApiKey</c> and the registry.</summary>
[Generator]
internal sealed class ApiGenerator : IIncrementalGenerator
{
    private const string Attribute = "WireRequestAttribute`1";
    private const string Namespace = "ClusterLog.Protocol.Messages";

    /// <summary>The envelope that adds a trace context to a request. It has a key, but no declaration.</summary>
    private static readonly Api Traced = new("Traced", 1000, Version: 1, VersionMin: 1, Quota: 0, Location.None);

    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        RecordGenerator.Register(context, Attribute, BeginRequest);
        var apis = context.SyntaxProvider.ForAttributeWithMetadataName(
            $"{Symbols.AttributeNamespace}.{Attribute}",
            static (node, _) => node is TypeDeclarationSyntax,
            static (target, _) => Api.Of(target.TargetSymbol, target.Attributes[0]));
        context.RegisterSourceOutput(apis.Collect(), AddRegistry);
    }

    private static CodeWriter BeginRequest(INamedTypeSymbol type, AttributeData attribute)
    {
        var api = Api.Of(type, attribute) ?? throw new DeclarationException(Errors.RequestName, type, type.Name);
        var response = attribute.AttributeClass!.TypeArguments[0];
        var code = CodeWriter.ForType(type, $"IRequest<{type.Name}, {response.FullName()}>");
        code.Line($"public static ApiKey Api => ApiKey.{api.Name};");
        code.Line();
        code.Line($"public static short Version => {api.Version};");
        code.Line();
        return code;
    }

    private static void AddRegistry(SourceProductionContext context, ImmutableArray<Api?> declared)
    {
        var apis = declared.OfType<Api>().OrderBy(static api => api.Key).ToList();
        if (apis.Count == 0)
        {
            return;
        }

        var owners = new Dictionary<short, Api> { [Traced.Key] = Traced };
        foreach (var api in apis)
        {
            if (owners.TryGetValue(api.Key, out var owner))
            {
                context.ReportDiagnostic(
                    Diagnostic.Create(Errors.DuplicateApiKey, api.Location, api.Key, api.Name, owner.Name));
            }

            owners[api.Key] = api;
        }

        context.AddSource("ApiRegistry.g.cs", EmitRegistry(apis));
    }

    private static string EmitRegistry(List<Api> apis)
    {
        var code = new CodeWriter(Namespace);
        code.Open("internal enum ApiKey : short");
        foreach (var api in apis.Append(Traced))
        {
            code.Line($"{api.Name} = {api.Key},");
        }

        code.Close();
        code.Line();
        code.Open("partial class ApiRegistry");
        code.Line("private static ApiInfo[] Declared() =>");
        code.Line("[");
        foreach (var (name, _, version, versionMin, quota, _) in apis)
        {
            code.Line($"    new(ApiKey.{name}, \"{name}\", {versionMin}, {version}, (ApiQuota){quota}),");
        }

        code.Line("];");
        return code.ToString();
    }
}
