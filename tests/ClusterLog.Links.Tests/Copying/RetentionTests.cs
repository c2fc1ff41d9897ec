using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Copying;

/// <summary>Whole links, whose real source deletes records.</summary>
public sealed class RetentionTests(TwoSites sites)
{
    [Theory]
    [InlineData(LinkProtocol.ClusterLog)]
    [InlineData(LinkProtocol.Kafka)]
    public async Task Link_SourceDeletesRecords_FollowsAndStopsOnlyForUnreadOnes(LinkProtocol protocol)
    {
        await using var link = new TestLink(sites.Source, sites.Target, protocol);
        var topic = await link.AddTopicAsync("trimmed", records: 5);
        await TrimAsync(topic, 2);
        await link.StartAsync(topic);
        await link.AssertSameAsync(topic);

        await TrimAsync(topic, 4);
        await UntilAsync(async () => (await sites.Target.DumpAsync(topic)).Length == 1);

        await link.Admin.PauseAsync(link.Name, Cancelled);
        await sites.Source.ProduceAsync(topic, records: 5);
        await TrimAsync(topic, 8);

        // A pause that the copier never notices would let its long poll bring the records before the trim.
        await link.UntilAsync(topic, mirror => mirror.Partitions is [{ EndOffset: 5, SourceEndOffset: 10 }]);
        await link.Admin.ResumeAsync(link.Name, cancellationToken: Cancelled);
        var stopped = await link.UntilAsync(topic, mirror => mirror.State == MirrorState.Stopped);
        Assert.Equal(MirrorStopReason.RecordsDeleted, stopped.StopReason);
        Assert.Contains("offsets 5 to 7", stopped.Message);

        await link.Admin.ResumeAsync(link.Name, acceptGap: true, cancellationToken: Cancelled);
        await link.CatchUpAsync(topic);
        await link.AssertSameAsync(topic);
    }

    private async Task TrimAsync(string topic, long before) => await sites.Source.Native.Admin.TrimTopicAsync(
        topic, StartPosition.AtOffset(before), cancellationToken: Cancelled);
}
