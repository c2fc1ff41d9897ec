using System.Text.RegularExpressions;
using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

/// <summary>Gateways see the client's internals, but may use only those that their documentation lists.</summary>
public partial class GatewaySeamTests
{
    private const string Page = "docs/internals/gateways.md";
    private const string Client = "ClusterLog.Client";

    /// <summary>The namespace of each internal type of the client, by name.</summary>
    private static readonly ILookup<string, string> Internals = (
        from file in SourceFile.All
        where file.Project == Client
        from type in file.Nodes<BaseTypeDeclarationSyntax>()
        where type.Modifiers.Any(SyntaxKind.InternalKeyword) && type.Parent is BaseNamespaceDeclarationSyntax
        select (type.Identifier.Text, Space: ((BaseNamespaceDeclarationSyntax)type.Parent!).Name.ToString()))
        .Distinct().ToLookup(type => type.Text, type => type.Space);

    /// <summary>The names in the first column of the page's section on the seam.</summary>
    private static readonly HashSet<string> Seam =
    [
        .. from line in Checkout.Read(Page).Split("## The client seam")[1].Split("\n## ")[0].Split('\n')
           where line.StartsWith("| `", StringComparison.Ordinal)
           from word in Word().Matches(line.Split('|')[1])
           select word.Value,
    ];

    [Fact]
    public void Gateways_UseOnlyTheSeam()
    {
        // By their references, so that a new front end is checked too.
        var projects = Checkout.Files
            .Where(path => path.StartsWith("src/", StringComparison.Ordinal))
            .Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
            .Where(path => (path + Checkout.Read(path))
                .Contains("ClusterLog.Gateways.csproj", StringComparison.Ordinal))
            .Select(path => path.Split('/')[1])
            .ToHashSet();
        Assert.Superset(new HashSet<string> { "ClusterLog.Amqp", "ClusterLog.Gateways", "ClusterLog.Web" }, projects);

        Report.None(
            $"Gateways use no wire messages, and only the client internals in {Page}:",
            projects.SelectMany(Check));
    }

    [Fact]
    public void Seam_ListsOnlyInternalTypesOfTheClient() =>
        Report.None($"{Page} lists types that are gone or public:", Seam.Where(name => !Internals.Contains(name)));

    [Theory]
    [InlineData("using ClusterLog.Protocol.Messages;", "Protocol.Messages")]
    [InlineData("var time = client.Access.Time;", ".Access")]
    [InlineData("using ClusterLog.Client.Metadata; ClusterAccess Cluster { get; }", "ClusterAccess")]
    [InlineData("using ClusterLog.Client.Queues; LeaseTable table;", "LeaseTable")]
    [InlineData("new Client.Queues.SettleSender()", "SettleSender")]
    [InlineData("using ClusterLog.Client.FrontEnds; Receiver receiver; // ClusterAccess", null)]
    [InlineData("int Prefetch { get; }", null)]
    public void FindLeaks_NamesWhatIsOutsideTheSeam(string code, string? leak) =>
        Assert.Equal(leak, FindLeaks(code, imports: "").SingleOrDefault());

    private static IEnumerable<string> Check(string project)
    {
        var own = SourceFile.All.Where(file => file.Project == project)
            .SelectMany(file => file.Nodes<BaseTypeDeclarationSyntax>())
            .Select(type => type.Identifier.Text)
            .ToHashSet();
        var paths = Checkout.Files.Where(path => path.StartsWith($"src/{project}/", StringComparison.Ordinal)).ToList();
        var razorImports = string.Concat(
            paths.Where(path => Path.GetFileName(path) == "_Imports.razor").Select(Checkout.Read));
        return from path in paths
               let extension = Path.GetExtension(path)
               where extension is ".cs" or ".razor"
               from leak in FindLeaks(Checkout.Read(path), extension == ".razor" ? razorImports : "")
               where !own.Contains(leak)
               select $"{path}: {leak}";
    }

    /// <summary>Works on text, because Razor files are no C#. A type counts where its namespace is named.</summary>
    private static IEnumerable<string> FindLeaks(string text, string imports)
    {
        var code = Comment().Replace(text, "");
        var types = Word().Matches(code).Select(word => word.Value)
            .Where(name => !Seam.Contains(name) && Internals[name].Any(IsInScope));
        return Forbidden().Matches(code).Select(match => match.Value).Concat(types).Distinct();

        bool IsInScope(string space) =>
            (code + imports).Contains(space["ClusterLog.".Length..], StringComparison.Ordinal);
    }

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?<!:)//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"Protocol\.Messages\b|(?<=(?i:client|producer))\.Access\b")]
    private static partial Regex Forbidden();
}
