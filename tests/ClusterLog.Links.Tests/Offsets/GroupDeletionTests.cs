using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Offsets;

[Trait("Category", "Sweep")]
public sealed class GroupDeletionTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_PastTheRetention_ForgetsOnlyTheGroupsThatTheSourceLacks(LinkProtocol protocol)
    {
        await using var target = new Site();
        await target.InitializeAsync();
        await using var link = new TestLink(sites.Source, target, protocol);
        var topic = await link.AddTopicAsync("t");
        string[] groups = [$"{link.Prefix}-idle", $"{link.Prefix}-gone"];
        await link.StartAsync(topic);
        foreach (var group in groups)
        {
            await sites.Source.CommitAsync(group, topic, 2);
            await UntilAsync(async () => await target.CommittedAsync(group, topic) == 2);
        }

        target.Hosts[0].Options.Groups.OffsetsRetention = TimeSpan.FromMilliseconds(1);
        await sites.Source.Native.Admin.DeleteGroupAsync(groups[1], Cancelled);

        await UntilAsync(async () => await target.CommittedAsync(groups[1], topic) is null);
        Assert.Equal(2, await target.CommittedAsync(groups[0], topic));
    }
}
