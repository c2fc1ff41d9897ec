using System.Text.RegularExpressions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ClusterLog.Generators.Tests.Reference;

/// <summary>Checks the generated blocks of docs/reference/protocol. CLUSTERLOG_ACCEPT_DOCS=1 rewrites them.</summary>
public partial class ProtocolReferenceTests
{
    private const string Usings = "global using System; global using System.Collections.Generic;";

    [Fact]
    public void FieldTables_AreThoseOfTheDeclarations()
    {
        var pages = Directory.GetFiles(Path.Combine(RepositoryRoot.Path, DocComments.Folder), "*.md")
            .ToDictionary(path => Path.GetFileName(path), File.ReadAllText);
        var blocks = RenderBlocks(api => SectionOf(api, pages));

        var marked = pages.Values.SelectMany(text => Block().Matches(text)).Select(block => block.Groups[2].Value);
        Assert.Equal(blocks.Keys.Order(), marked.Order());
        foreach (var (name, text) in pages)
        {
            var expected = Block().Replace(
                text, block => $"{block.Groups[1]}{blocks[block.Groups[2].Value]}\n{block.Groups[3]}");
            ReferencePage.AssertText($"protocol/{name}", expected);
        }
    }

    private static Dictionary<string, string> RenderBlocks(Func<ApiInfo, string> sectionOf)
    {
        var compilation = CompileProtocol();
        var tables = new FieldTables(compilation);
        var blocks = new Dictionary<string, string> { ["APIs"] = "\n| API | Name | Versions |\n|---|---|---|\n" };
        foreach (var api in ApiRegistry.All)
        {
            var request = Find($"Messages.{api.Name}Request");
            var response = (INamedTypeSymbol)request.FindAttribute("WireRequest")!.AttributeClass!.TypeArguments[0];
            var section = sectionOf(api);
            blocks[api.Name] = tables.Render(section, (request, "Request"), (response, "Response"));
            blocks["APIs"] += $"| {(short)api.Key} | [{api.Name}]({section}) | {api.VersionMin}-{api.VersionMax} |\n";
        }

        blocks["ErrorBody"] = tables.Render("README.md#errors", (Find("Frames.ErrorBody"), "Failure"));
        return blocks;

        INamedTypeSymbol Find(string name) => compilation.GetTypeByMetadataName($"ClusterLog.Protocol.{name}")!;
    }

    private static string SectionOf(ApiInfo api, Dictionary<string, string> pages)
    {
        var heading = $"### {(short)api.Key} {api.Name}";
        var page = pages.FirstOrDefault(page => page.Value.Contains($"\n{heading}\n", StringComparison.Ordinal)).Key;
        var template = $"{heading}\n\n<!-- generated: {api.Name} -->\n<!-- end -->";
        Assert.True(page is not null, $"Add these lines to a page in {DocComments.Folder}:\n{template}");
        return $"{page}#{(short)api.Key}-{api.Name.ToLowerInvariant()}";
    }

    private static CSharpCompilation CompileProtocol()
    {
        var project = Path.Combine(RepositoryRoot.Path, "src", "ClusterLog.Protocol");
        var sources = Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories)
            .Where(path => Path.GetRelativePath(project, path).Split(Path.DirectorySeparatorChar)[0] != "obj")
            .Select(File.ReadAllText);
        return GeneratorRun.Compile("ClusterLog.Protocol", sources.Append(Usings), GeneratorRun.Framework);
    }

    [GeneratedRegex(@"(<!-- generated: (\w+) -->\n).*?(<!-- end -->)", RegexOptions.Singleline)]
    private static partial Regex Block();
}
