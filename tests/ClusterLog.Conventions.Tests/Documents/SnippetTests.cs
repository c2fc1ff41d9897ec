using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>The C# of a document is one program, in the order in which it is read. It must compile as users would compile it.</summary>
public class SnippetTests
{
    /// <summary>Every guide with C#, except those that other tests run against a broker.</summary>
    public static TheoryData<string> Guides =>
    [
        .. Document.All.Select(static document => document.Path)
            .Where(static path => path.Split('/') is ["docs", "getting-started" or "guides", not "patterns", ..])
            .Except(QueuesPageTests.Pages)
            .Where(static path => DocumentProgram.Read(path).Length > 0),
    ];

    [Theory]
    [MemberData(nameof(Guides))]
    [InlineData("README.md")]
    [InlineData("src/ClusterLog.Client.Spool/README.md")]
    [InlineData("src/ClusterLog.Client.Hosting/README.md")]
    [InlineData("src/ClusterLog.Client.Testing/README.md")]
    [InlineData("src/ClusterLog.Client/README.md")]
    public void Snippets_OfADocument_Compile(string path)
    {
        var snippets = DocumentProgram.Read(path);
        Assert.NotEmpty(snippets);
        var errors = DocumentProgram.Compile(snippets).GetDiagnostics(TestContext.Current.CancellationToken).Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
        Report.None($"The C# in {path} does not compile:", errors.Select(error => error.ToString()));
    }

    [Fact]
    public void Compile_OfAMemberThatIsNotThere_FindsIt() => Assert.Contains(
        DocumentProgram.Compile(["using ClusterLog.Client;", "ClusterLogClient.NoSuchMember();"]).GetDiagnostics(TestContext.Current.CancellationToken),
        diagnostic => diagnostic.GetMessage().Contains("NoSuchMember", StringComparison.Ordinal));
}
