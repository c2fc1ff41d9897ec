using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

/// <summary>Operators know partitions by name. A Raft group id may appear in a message only as a directory.</summary>
public class LogTemplateTests
{
    [Fact]
    public void Templates_NamePartitionsInsteadOfRaftGroups() => Report.None(
        "Name the partition with {Partition}, and keep the id as the parameter 'GroupId Group':",
        SourceFile.All.SelectMany(FindViolations));

    [Theory]
    [InlineData("Group {Group} failed", "GroupId group", false)]
    [InlineData("{Partition} (group {Id}) failed", "Raft.GroupId id, string partition", false)]
    [InlineData("A replica failed", "GroupId Group", false)]
    [InlineData("{Partition} failed", "GroupId group, string partition", false)]
    [InlineData("{Partition} failed", "GroupId Group, string partition", true)]
    [InlineData("{Partition} is in segments/{Group}", "GroupId group, string partition", true)]
    [InlineData("Consumer group {Group} expired", "string group", true)]
    public void FindViolations_Example_IsJudged(string template, string parameters, bool isAllowed)
    {
        var text = $"class A {{ [LoggerMessage(1, Level, \"{template}\")] partial void B({parameters}); }}";

        Assert.Equal(isAllowed, !FindViolations(SourceFile.FromText("src/P/A.cs", text)).Any());
    }

    private static IEnumerable<string> FindViolations(SourceFile file) =>
        from attribute in file.Nodes<AttributeSyntax>()
        where attribute.Name.ToString() is "LoggerMessage" or "LoggerMessageAttribute"
        let template = string.Concat(attribute.DescendantTokens().Select(static token => token.ValueText))
        from parameter in attribute.FirstAncestorOrSelf<MethodDeclarationSyntax>()!.ParameterList.Parameters
        where $"{parameter.Type}".TrimEnd('?').EndsWith("GroupId", StringComparison.Ordinal)
        where !IsAllowed(template, parameter.Identifier.Text)
        select file.At(attribute);

    // A parameter that the template omits is logged under its own spelling, and the JSON field is "Group".
    private static bool IsAllowed(string template, string parameter) =>
        template.Contains("{Partition}", StringComparison.Ordinal)
        && !template.Replace("segments/{", "", StringComparison.Ordinal)
            .Contains($"{{{parameter}}}", StringComparison.OrdinalIgnoreCase)
        && (parameter == "Group" || template.Contains("segments/{Group}", StringComparison.Ordinal));
}
