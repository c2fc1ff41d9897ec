using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class ExpiringTopicTests
{
    [Theory]
    [InlineData(7, ErrorCode.None)]
    [InlineData(8, ErrorCode.CatalogConflict)]
    [InlineData(CatalogChange.Absent, ErrorCode.CatalogConflict)]
    public void Delete_ForAnExpiry_NeedsThatVersionOfIt(long stored, ErrorCode expected)
    {
        var broker = new RegisterBrokerCommand(new BrokerInfo(1, "host", 1, "host:1", "", "", 1));
        var before = MetadataState.Apply(MetadataSnapshot.Empty, broker).Snapshot;
        before = MetadataState.Apply(before, new CreateTopicCommand("t", 1, 1, 5, [[1]])).Snapshot;
        if (stored != CatalogChange.Absent)
        {
            var entry = new CatalogEntry(ExpiryEntry.KeyOf("t"), default) { OwnerTopic = "t", Version = stored };
            before = before with { Catalog = before.Catalog.With(entry) };
        }

        var after = MetadataState.Apply(before, new DeleteTopicCommand("t") { ExpiryVersion = 7 });

        Assert.Equal(expected, after.Result.Error);
        Assert.Equal(expected != ErrorCode.None, after.Snapshot.Topics.ContainsKey("t"));
    }
}
