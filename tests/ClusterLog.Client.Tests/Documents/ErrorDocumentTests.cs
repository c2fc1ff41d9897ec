using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Documents;

/// <summary>What docs/guides/errors.md says is what there is.</summary>
public class ErrorDocumentTests
{
    private static readonly string Text = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs/guides/errors.md"));

    [Fact]
    public void Exceptions_OfTheClient_StandThere() => Assert.All(
        typeof(ClusterLogClient).Assembly.GetExportedTypes().Where(static type => type.IsAssignableTo(typeof(Exception))),
        static type => Assert.Contains($"| `{type.Name}`", Text, StringComparison.Ordinal));
}
