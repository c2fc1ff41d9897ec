using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Metadata;

public sealed class LinkUpdateTests(TwoSites sites)
{
    [Fact]
    public async Task Update_Concurrently_KeepsEveryChange()
    {
        await using var link = new TestLink(sites.Source, sites.Target, LinkProtocol.ClusterLog);
        await link.StartAsync();
        string[] groups = ["a", "b", "c", "d"];

        await Task.WhenAll(groups.Select(group => link.Admin.UpdateAsync(
            link.Name, stored => stored with { ExcludedGroups = [.. stored.ExcludedGroups, group] }, null, Cancelled)));

        var altered = await link.Admin.DescribeAsync(link.Name, Cancelled);
        Assert.Equal(groups, altered.Definition.ExcludedGroups.Order(StringComparer.Ordinal));
        Assert.Equal(groups.Length, altered.Revision);
    }
}
