using ClusterLog.Links.Checking;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Checking;

public sealed class OmittedTopicsTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Check_TopicsOutsideTheFilter_AreNamedWithTheReason(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var copied = await link.AddTopicAsync("copied");
        var excluded = await link.AddTopicAsync("excluded");
        var unselected = await sites.Source.CreateTopicAsync();
        var planned = link.Definition with { Topics = [copied, excluded], ExcludedTopics = [excluded] };

        var findings = await link.Admin.CheckAsync(planned, null, Cancelled);

        Assert.Equal("The link excludes these topics", Assert.Single(ReasonsFor(excluded, findings)));
        Assert.Equal("The link does not select these topics", Assert.Single(ReasonsFor(unselected, findings)));
        Assert.Empty(ReasonsFor(copied, findings));
    }

    [Fact]
    public async Task Check_KafkaTopicsWithAVendorsPrefix_AreWarningsUnlessNamed()
    {
        // Another test needs the shared source free of topics that start with two underscores.
        await using var source = new Site();
        await source.InitializeAsync();
        var name = NewName();
        string[] topics =
            [$"_confluent.{name}", $"__{name}", $"_confluent-{name}", $"_redpanda.{name}", $"_schemas-{name}"];
        foreach (var topic in topics)
        {
            await source.Native.Admin.CreateTopicAsync(topic, 1, cancellationToken: Cancelled);
        }

        var planned = source.LinkTo(LinkProtocol.Kafka, name) with { Topics = [$"*{name}", topics[0]] };

        var findings = await sites.Target.Native.Admin.Links.CheckAsync(planned, null, Cancelled);

        var warnings = findings.Where(
            static finding => finding is { Severity: FindingSeverity.Warning, Kind: "topic" });
        Assert.Equal(topics[1..], warnings.Select(static finding => finding.Name).Order(StringComparer.Ordinal));
        Assert.All(topics, topic => Assert.Empty(ReasonsFor(topic, findings)));
    }

    [Fact]
    public async Task Check_NativeTemporaryQueue_IsNamed()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var name = $"{link.Prefix}.replies";
        await using var queue = await sites.Source.Native.Admin.Queues.CreateTemporaryAsync(name, null, Cancelled);

        var findings = await link.Admin.CheckAsync(link.Definition, null, Cancelled);

        Assert.Contains("temporary", Assert.Single(ReasonsFor(name, findings)), StringComparison.Ordinal);
    }

    [Fact]
    public void ListInMessages_ThousandsOfTopics_NamesEachWithinTheLimit()
    {
        var topics = Enumerable.Range(0, 10_000)
            .Select(static number => $"{number}".PadRight(number % 250, 'x'))
            .ToList();

        var messages = OmittedTopics.ListInMessages("Reason", topics).ToList();

        Assert.All(messages, static message => Assert.InRange(message.Length, 1, PrintableText.ErrorLengthMax));
        Assert.Equal(topics, messages.SelectMany(static message => message["Reason: ".Length..].Split(", ")));
    }

    private static IEnumerable<string> ReasonsFor(string topic, IEnumerable<LinkFinding> findings) =>
        from finding in findings
        where finding.Kind == "omitted"
        let parts = finding.Message.Split(": ", 2)
        where parts[1].Split(", ").Contains(topic)
        select parts[0];
}
