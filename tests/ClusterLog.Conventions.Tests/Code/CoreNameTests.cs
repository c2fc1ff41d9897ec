using System.Text.RegularExpressions;
using ClusterLog.Conventions.Tests.Sources;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Conventions.Tests.Code;

/// <summary>The core names no gateway's protocol. Comments may, to explain why a rule exists.</summary>
public sealed class CoreNameTests
{
    // Kafka is missing because its batches, groups and settings are stored formats: see ADR 0058.
    private static readonly Regex Names = new(
        "(?i:amqp|rabbit|kinesis|pub/?sub)|(Sqs|Sns|Redis|Aws)(?![a-z])|(?<![A-Za-z])(?i:sqs|sns|redis)(?![a-z])");

    [Fact]
    public void Core_NamesNoGatewayProtocol() => Report.None(
        "Move the rule to its front end, to ClusterLog.Features or to a descriptor:",
        from file in SourceFile.All
        where file.Project is "ClusterLog.Broker" or "ClusterLog.Replication" or "ClusterLog.Storage"
            or "ClusterLog.Raft"
        from token in file.Nodes<BaseNamespaceDeclarationSyntax>().SelectMany(node => node.DescendantTokens())
        where Names.IsMatch(token.Text)
        select $"{file.At(token.Parent!)} {token.Text}");

    [Theory]
    [InlineData("IsAmqpQueue", true)]
    [InlineData("WithoutSnsPrefix", true)]
    [InlineData("\"sqs.queue\"", true)]
    [InlineData("_redisKeys", true)]
    [InlineData("Redistribute", false)]
    public void Names_MatchWholeWords(string token, bool isMatch) => Assert.Equal(isMatch, Names.IsMatch(token));
}
