using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed partial class TieredStorageTests
{
    [Fact]
    public async Task RecordIds_FirstUsedInTheObjectStore_SurviveATrimAndARestart()
    {
        await StartAsync();
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Streams, Token);
        await AlterAsync("remote.storage=true local.retention.bytes=16KiB");
        await using (var producer = _client.CreateProducer())
        {
            await producer.ProduceAsync(Record(50), Token);
        }

        await ProduceAsync();
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset > 70);
        var log = _client.GetLog("t");
        RecordId[] ids = [.. Enumerable.Range(0, Records + 1).Select(static offset =>
            new RecordId(Epoch.AddSeconds(Math.Max(50, offset - 1)).ToUnixTimeMilliseconds(), offset))];

        Assert.Equal(20, await log.TrimBeforeAsync(ids[20], default, Token));
        Assert.Equal(1, await log.HideAsync([ids[30]], Token));
        await _cluster.StopBrokerAsync(1);
        await _cluster.StartBrokerAsync(1, Token);

        var backwards = log.ReadAsync(new() { IsReverse = true, PageBytesMax = 10_000 }, Token);
        Assert.Equal(ids[20..].Except([ids[30]]).Reverse(), await backwards.Select(one => one.Id).ToListAsync(Token));
        Assert.Equal([ids[30], ids[60], ids[95]], await log.GetIdsAsync([30, 60, 95], Token));
        Assert.Equal(61, await log.FindOffsetAsync(RecordId.LastAt(ids[60].Time), Token));
    }
}
