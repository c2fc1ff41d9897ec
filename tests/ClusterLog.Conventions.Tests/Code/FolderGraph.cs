using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

/// <summary>
/// Which folders of a project use which, by the types and extension methods that the compiler binds. Unlike the compiled
/// assembly, the source also shows uses of constants. Comments and using directives do not count.
/// </summary>
internal sealed class FolderGraph
{
    /// <summary>Deeper folders are part of their parent.</summary>
    private const int DepthMax = 2;

    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    // One example for each pair of folders.
    private readonly Dictionary<(string From, string To), string> _uses = [];

    /// <param name="files">All files of one project.</param>
    public FolderGraph(params SourceFile[] files)
    {
        var compilation = Compile(files);
        var folders = files.ToDictionary(file => file.Root.SyntaxTree, FolderOf);
        var declaredIn = files.SelectMany(DeclaredNames, (file, name) => (name, file)).ToLookup(d => d.name, d => FolderOf(d.file));
        foreach (var file in files)
        {
            var (from, model) = (FolderOf(file), compilation.GetSemanticModel(file.Root.SyntaxTree));
            foreach (var name in file.Nodes<SimpleNameSyntax>())
            {
                // Binding is slow, so skip names that cannot add a pair.
                if (declaredIn[name.Identifier.Text].Any(to => to != from && !_uses.ContainsKey((from, to)))
                    && FindDeclaration(model, name) is { } tree
                    && folders[tree] != from)
                {
                    _uses.TryAdd((from, folders[tree]), $"{file.At(name)}: {name} of {folders[tree]}/");
                }
            }
        }
    }

    public static FolderGraph Of(string project) => new([.. SourceFile.All.Where(file => file.Project == project)]);

    /// <summary>The top-level folder of a file; empty for the project's root.</summary>
    public static string LayerOf(SourceFile file) => FolderOf(file).Split('/')[0];

    /// <param name="layers">The top-level folders, lowest first.</param>
    public IEnumerable<string> FindUpwardUses(params string[] layers)
    {
        return _uses.Where(use => Rank(use.Key.To) > Rank(use.Key.From)).Select(use => use.Value);

        int Rank(string folder) => Array.IndexOf(layers, folder.Split('/')[0]);
    }

    public IEnumerable<string> FindCyclicUses() => _uses.Where(use => Reaches(use.Key.To, use.Key.From, [])).Select(use => use.Value);

    private bool Reaches(string from, string to, HashSet<string> visited) =>
        from == to || (visited.Add(from) && _uses.Keys.Any(use => use.From == from && Reaches(use.To, to, visited)));

    private static CSharpCompilation Compile(SourceFile[] files) => CSharpCompilation.Create(
        files[0].Project,
        files.Select(file => file.Root.SyntaxTree).Append(CSharpSyntaxTree.ParseText(ImplicitUsings)),
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(assembly => Path.GetFileNameWithoutExtension(assembly) != files[0].Project)
            .Select(assembly => MetadataReference.CreateFromFile(assembly)));

    private static string FolderOf(SourceFile file) => string.Join('/', file.Path.Split('/')[2..^1].Take(DepthMax));

    private static IEnumerable<string> DeclaredNames(SourceFile file) => file.Nodes<MemberDeclarationSyntax>()
        .Select(member => member switch
        {
            BaseTypeDeclarationSyntax type => type.Identifier.Text,
            DelegateDeclarationSyntax type => type.Identifier.Text,
            MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method
                when first.Modifiers.Any(SyntaxKind.ThisKeyword) => method.Identifier.Text,
            _ => null,
        })
        .OfType<string>();

    private static SyntaxTree? FindDeclaration(SemanticModel model, SimpleNameSyntax name)
    {
        var info = model.GetSymbolInfo(name);
        var symbol = info.Symbol ?? info.CandidateSymbols.FirstOrDefault();
        return symbol is INamedTypeSymbol or IMethodSymbol ? symbol.Locations.FirstOrDefault()?.SourceTree : null;
    }
}
