using ClusterLog.Conventions.Tests.Documents;
using System.Text.RegularExpressions;
using ClusterLog.Conventions.Tests.Sources;

namespace ClusterLog.Conventions.Tests.Projects;

public class ProjectDirectionTests
{
    /// <summary>The whole picture of docs/architecture.md: who may see whom, and nobody else.</summary>
    private static readonly Dictionary<string, string[]> Allowed = ArchitectureDiagram.Projects();

    [Fact]
    public void SourceProjects_AreExactlyThoseOfTheArchitecture() =>
        Assert.Equal(Allowed.Keys.Order(), ProjectFile.InSource.Select(p => p.Name).Order());

    [Fact]
    public void ProjectReferences_PointOnlyInTheAllowedDirection() => Report.None(
        "Projects of src refer only to what docs/architecture.md draws:",
        from project in ProjectFile.InSource
        from target in project.Projects
        where !Allowed.GetValueOrDefault(project.Name, []).Contains(target)
        select $"{project.Path} refers to {target}");

    [Fact]
    public void ProjectReferences_HoldEveryAllowedArrow() => Report.None(
        "An arrow that no project uses any more goes from the picture:",
        from project in ProjectFile.InSource
        from target in Allowed.GetValueOrDefault(project.Name, [])
        where !project.Projects.Contains(target)
        select $"{project.Path} does not refer to {target}");

    [Fact]
    public void EverySourceProject_HasATestProjectThatRefersToIt() => Report.None(
        "tests/ mirrors src/, except that the packages built on the client share one test project, "
            + "the server's covers S3, the CLI's covers backups and the gateways' covers all that the server hosts:",
        from project in ProjectFile.InSource
        let suite = project.Name.StartsWith("ClusterLog.Client.", StringComparison.Ordinal) ? "ClusterLog.Client.Testing"
            : project.Name == "ClusterLog.ObjectStorage" ? "ClusterLog.Server"
            : project.Name is "ClusterLog.Replication" or "ClusterLog.Features" or "ClusterLog.Broker.Hosting"
                ? "ClusterLog.Broker"
            : project.Name == "ClusterLog.Backup" ? "ClusterLog.Cli"
            : project.Name is "ClusterLog.SchemaRegistry" or "ClusterLog.Redis" or "ClusterLog.PubSub"
                or "ClusterLog.Amqp" or "ClusterLog.Amqp.Model" or "ClusterLog.Aws" or "ClusterLog.Web"
                ? "ClusterLog.Gateways"
            : project.Name
        let test = ProjectFile.All.SingleOrDefault(p => p.Path == $"tests/{suite}.Tests/{suite}.Tests.csproj")
        where test is null || !test.Projects.Contains(project.Name)
        select $"{project.Name} has no tests/{suite}.Tests that refers to it");

    [Fact]
    public void SourceFiles_OfOtherProjects_AreCompiledOnlyIfTheyAreLeafUtilities() => Assert.Equal(
        ["Crc32C*.cs", "DiskSync.cs"],
        ProjectFile.InSource
            .SelectMany(project => Regex.Matches(Checkout.Read(project.Path), "<Compile Include=\"([^\"]+)"))
            .Select(match => Path.GetFileName(match.Groups[1].Value))
            .Order());

    [Fact]
    public void Serilog_IsReferredToByTheServerOnly() => Report.None(
        "Code logs through ILogger; only the executable chooses where logs go:",
        from project in ProjectFile.All
        from package in project.Packages
        where package.StartsWith("Serilog", StringComparison.Ordinal) && project.Name != "ClusterLog.Server"
        select $"{project.Path} refers to {package}");

    [Fact]
    public void EveryProject_IsInTheSolution()
    {
        var solution = Checkout.Read("ClusterLog.sln");
        var listed = Regex.Matches(solution, "\"([^\"]+\\.csproj)\"").Select(m => m.Groups[1].Value.Replace('\\', '/'));

        // Only CI builds the applications of other frameworks, so that `dotnet test` does not wait for them.
        // An Aspire app host has packages for one platform, which a locked restore of the solution cannot have.
        var expected = ProjectFile.All.Select(p => p.Path)
            .Where(path => !path.EndsWith(".AppHost.csproj", StringComparison.Ordinal))
            .Where(path => !path.StartsWith("tests/interop/", StringComparison.Ordinal));
        Assert.Equal(expected.Order(), listed.Order());
    }
}
