using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Links.Tests.Native;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Control;

/// <summary>One topic of a link falls behind the others.</summary>
[Trait("Category", "Sweep")]
public sealed class HeldProgressTests(TwoSites sites)
{
    [Fact]
    public async Task Link_WithAStoppedTopic_InstallsOffsetsOnlyOnceItIsCopiedAgain()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        var input = await link.AddTopicAsync("input");
        var output = await link.AddTopicAsync("output");
        await link.StartAsync(input, output);
        await link.Admin.PauseAsync(link.Name, Cancelled);
        await sites.Source.ProduceAsync(output, records: 5);
        await sites.Source.Native.Admin.TrimTopicAsync(output, StartPosition.AtOffset(5), cancellationToken: Cancelled);
        await link.UntilAsync(output, static one => one.Partitions is [{ EndOffset: 3, SourceEndOffset: 8 }]);
        await link.Admin.ResumeAsync(link.Name, cancellationToken: Cancelled);
        await link.UntilAsync(one => one.Findings.Any(
            found => found.Message.Contains($"wait for topic '{output}'", StringComparison.Ordinal)));

        // Each new group proves that a later round has run, after the input had caught up again.
        foreach (var group in new[] { link.Prefix, $"{link.Prefix}-2", $"{link.Prefix}-3" })
        {
            await sites.Source.CommitAsync(group, input, 3);
            await UntilAsync(async () => await sites.Target.CommittedAsync(group, input) is not null);
            await link.CatchUpAsync(input);
        }

        Assert.Equal(0, await sites.Target.CommittedAsync(link.Prefix, input));
        await link.Admin.ResumeAsync(link.Name, acceptGap: true, cancellationToken: Cancelled);
        await UntilAsync(async () => await sites.Target.CommittedAsync(link.Prefix, input) == 3);
    }

    [Fact]
    public async Task Failover_WithHalfATransaction_NamesOnlyThatOne_AlsoAfterARestart()
    {
        await using var target = new Site();
        await target.InitializeAsync();
        await using var link = new TestLink(sites.Source, target, LinkProtocol.ClusterLog);
        var debits = await link.AddTopicAsync("debits", records: 0);
        var credits = await link.AddTopicAsync("credits", records: 0);
        await using var producer = sites.Source.Native.CreateTransactionalProducer(link.Prefix);
        await TransferAsync();
        await link.StartAsync(debits, credits);
        var partition = target.Snapshot.Topics[debits].Partitions[0];
        await UntilAsync(async () =>
            (await new MirrorWriter(target.Services[1]).ReadAsync(partition)).Transactions.IsEmpty);

        // An open transaction keeps the link from reading the later credits.
        await using var other = sites.Source.Native.CreateTransactionalProducer($"{link.Prefix}-other");
        await using var open = await other.BeginTransactionAsync(Cancelled);
        await open.ProduceAsync(SourceProbe.Record(credits, "open"), Cancelled);
        await TransferAsync();
        await sites.Source.WriteAsync(debits, "plain");
        await link.CatchUpAsync(debits);
        await target.KillAsync(1);
        await target.StartAsync(1);

        var report = await link.FailoverAsync();

        Assert.Equal((3, 1), ((await target.DumpAsync(debits)).Length, (await target.DumpAsync(credits)).Length));
        var finding = Assert.Single(report.Findings, one => one.Message.Contains(debits, StringComparison.Ordinal));
        Assert.Equal("transaction", finding.Kind);
        Assert.StartsWith("producer ", finding.Name, StringComparison.Ordinal);
        Assert.EndsWith($"are in {debits}/0 offsets 2 to 2.", finding.Message, StringComparison.Ordinal);

        async Task TransferAsync()
        {
            await using var transaction = await producer.BeginTransactionAsync(Cancelled);
            await transaction.ProduceAsync(SourceProbe.Record(debits, "-1"), Cancelled);
            await transaction.ProduceAsync(SourceProbe.Record(credits, "+1"), Cancelled);
            await transaction.CommitAsync(Cancelled);
        }
    }
}
