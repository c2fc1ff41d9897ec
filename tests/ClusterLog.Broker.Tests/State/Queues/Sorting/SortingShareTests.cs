using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.Tests.State.Queues.Sorting;

public sealed class SortingShareTests
{
    private const long Shares = SortingShare.WholeSharesMax;

    private static readonly BacklogSizes Whole = new();
    private static readonly BacklogGap Gap = new(BacklogNeed.News, 7, 10_000_000);

    [Theory]
    [InlineData(0)]
    [InlineData(SortingShare.WholeSharesMax)]
    public void Among_Few_EachHasAll(int count) =>
        Assert.Equal((Whole, Gap), (SortingShare.Among(count).Of(Whole), SortingShare.Among(count).Of(Gap)));

    [Fact]
    public void Among_Many_TogetherTheyHaveNoMore()
    {
        for (var count = SortingShare.WholeSharesMax + 1; count <= MetadataLimits.SubscriptionsPerTopicMax; count++)
        {
            var share = SortingShare.Among(count);
            Assert.InRange(count * share.Of(Whole).ReadyMax, 1, Shares * Whole.ReadyMax);
            Assert.InRange(count * share.Of(Whole).DelayedMax, 1, Shares * Whole.DelayedMax);
            Assert.InRange(count * share.Of(Whole).OfKeysMax, 1, Shares * Whole.OfKeysMax);
            Assert.InRange(count * (share.Of(Gap).End - Gap.First), 1, Shares * BacklogGap.RecordsMax);
            Assert.InRange(count * share.AsideMax, 1, Shares * PartitionQueue.AsideMax);
        }
    }
}
