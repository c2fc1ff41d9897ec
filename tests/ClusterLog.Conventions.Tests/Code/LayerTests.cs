using ClusterLog.Conventions.Tests.Documents;
using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

public class LayerTests
{
    private const string Root = "";

    [Fact]
    [Trait("Category", "Sweep")]
    public void Broker_IsLayered() => AssertLayered("ClusterLog.Broker");

    [Fact]
    [Trait("Category", "Sweep")]
    public void Client_IsLayered() => AssertLayered("ClusterLog.Client");

    [Fact]
    public void Replication_IsLayered() => AssertLayered("ClusterLog.Replication");

    [Fact]
    public void Hosting_IsLayered() => AssertLayered("ClusterLog.Broker.Hosting", Root);

    [Fact]
    public void Features_AreLayered() => AssertLayered("ClusterLog.Features", Root);

    [Fact]
    public void Storage_IsLayered() => AssertLayered("ClusterLog.Storage", Root);

    [Fact]
    public void BrokerLogCategories_DoNotFollowNamespaces() => Report.None(
        "Use LogCategories, so that moving a type does not break operators' log filters:",
        from file in SourceFile.All
        where file.Project is "ClusterLog.Broker" or "ClusterLog.Features" or "ClusterLog.Replication"
            or "ClusterLog.Broker.Hosting"
        from name in file.Nodes<GenericNameSyntax>()
        where name.Identifier.Text is "CreateLogger" or "ILogger"
        select file.At(name));

    [Theory]
    [InlineData("object Get() => typeof(Upper);", true)]
    [InlineData("int Get() => Upper.Limit;", true)]
    [InlineData("int Get() => 1.Twice();", true)]
    [InlineData("int Get(int Upper) => Upper;", false)]
    [InlineData("/** <see cref=\"Upper\"/> */ int Get() => 1;", false)]
    public void FindUpwardUses_CountsOnlyBoundReferences(string member, bool isUse)
    {
        var graph = new FolderGraph(
            SourceFile.FromText("src/P/Low/Lower.cs", $"class Lower {{ {member} }}"),
            SourceFile.FromText(
                "src/P/High/Upper.cs",
                "static class Upper { public const int Limit = 1; public static int Twice(this int n) => 2 * n; static Lower L; }"));

        Assert.Equal(isUse, graph.FindUpwardUses("Low", "High").Any());
    }

    [Fact]
    public void FindCyclicUses_ThreeSubfolders_ReportsOnlyTheCycle()
    {
        var graph = new FolderGraph(Uses("A", "B"), Uses("B", "C"), Uses("C", "A"), Uses("D", "A"));

        Assert.Equal(
            ["src/P/L/A/A.cs:1: B of L/B/", "src/P/L/B/B.cs:1: C of L/C/", "src/P/L/C/C.cs:1: A of L/A/"],
            graph.FindCyclicUses().Order());

        static SourceFile Uses(string from, string to) => SourceFile.FromText($"src/P/L/{from}/{from}.cs", $"class {from}({to} x);");
    }

    private static void AssertLayered(string project, params string[] aboveDiagram)
    {
        string[] lowestFirst = [.. ArchitectureDiagram.LayersOf(project), .. aboveDiagram];
        Report.None("Every layer in docs/architecture.md is a folder:", lowestFirst.Where(layer => !Checkout.Exists($"src/{project}/{layer}")));
        Report.None(
            "Every file belongs to a layer in docs/architecture.md:",
            SourceFile.All.Where(file => file.Project == project && !lowestFirst.Contains(FolderGraph.LayerOf(file))).Select(file => file.Path));

        var graph = FolderGraph.Of(project);
        Report.None("A layer uses only the layers below it:", graph.FindUpwardUses(lowestFirst));
        Report.None("The folders of a layer form no cycle:", graph.FindCyclicUses());
    }
}
