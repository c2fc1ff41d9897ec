using System.Text.RegularExpressions;
using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

/// <summary>Finds catch-all clauses that swallow an exception. CA1031 would also report those that handle it.</summary>
public partial class CatchTests
{
    [Fact]
    public void Source_SwallowsNoException() => Report.None(
        "A catch-all must rethrow, log or forward the exception, or have a comment that says why not:",
        SourceFile.All.SelectMany(FindSwallowing));

    [Theory]
    [InlineData("catch { }", true)]
    [InlineData("catch { if (a) { throw; } }", true)]
    [InlineData("catch (Exception) { _broken = true; }", true)]
    [InlineData("catch { file.Dispose(); throw; }", false)]
    [InlineData("catch (IOException) { }", false)]
    [InlineData("catch (Exception) when (stopping) { }", false)]
    [InlineData("catch (Exception) { Close(); throw; }", false)]
    [InlineData("catch (Exception e) { _done.SetException(e); }", false)]
    [InlineData("catch (Exception) { PeerLog.Closed(_logger); }", false)]
    [InlineData("catch (Exception) { _log.Closed(); }", false)]
    [InlineData("catch (Exception)\n{\n// The caller asked before.\n}", false)]
    public void FindSwallowing_ReportsOnlyUnhandledCatchAlls(string clause, bool swallows)
    {
        var file = SourceFile.FromText("src/P/A.cs", $"class A {{ void B() {{ try {{ }} {clause} }} }}");

        Assert.Equal(swallows, FindSwallowing(file).Any());
    }

    private static IEnumerable<string> FindSwallowing(SourceFile file) =>
        file.Nodes<CatchClauseSyntax>().Where(Swallows).Select(file.At);

    private static bool Swallows(CatchClauseSyntax clause) => clause switch
    {
        { Filter: not null } => false,
        { Declaration.Type: var type } => type.GetLastToken().Text == nameof(Exception) && !Handles(clause),
        _ => clause.Block.Statements.LastOrDefault() is not ThrowStatementSyntax { Expression: null },
    };

    private static bool Handles(CatchClauseSyntax clause)
    {
        var caught = clause.Declaration!.Identifier.ValueText;
        var hasComment = clause.Block.DescendantTrivia().Any(one => one.IsKind(SyntaxKind.SingleLineCommentTrivia));
        return hasComment || clause.Block.DescendantNodes().Any(node => node switch
        {
            ThrowStatementSyntax or ThrowExpressionSyntax => true,
            IdentifierNameSyntax name => caught.Length > 0 && name.Identifier.ValueText == caught,
            InvocationExpressionSyntax call => LooksLikeLog().IsMatch(call.Expression.ToString()),
            _ => false,
        });
    }

    [GeneratedRegex(@"(?:^|\.|_)[lL]og(?:ger)?\b|Log\.")]
    private static partial Regex LooksLikeLog();
}
