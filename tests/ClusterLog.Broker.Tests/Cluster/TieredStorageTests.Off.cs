using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

/// <content>Turning tiering off, and on again.</content>
public sealed partial class TieredStorageTests
{
    private const string TurnOff = "remote.log.copy.disable=true";

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Tiering_TurnedOffAndOnAgain_KeepsEveryRecord(int trimmedTo)
    {
        await StartTurnedOffAsync();
        await ProduceOneAsync(1, padding: 20_000);
        await ProduceOneAsync(2);
        await RestartAllAsync(static _ => { });
        string[] values = [Value(0), Value(1).PadRight(20_000), Value(2)];
        Assert.Equal(values, await ReadAsync("t"));

        var plan = await PlanAsync();
        Assert.Equal((false, 0, 1), (plan.IsUploadDue, plan.OverdueBytes, plan.Manifest.NextOffset));
        await UntilAsync(static partition => TieringPlan.RestoreBacklogOf(partition, isLast: true) == 0);
        await AssertRefusedAsync("with cleanup=compact", () => AlterAsync("cleanup=compact"));
        await AssertRefusedAsync(TurnOff, () => AlterAsync("remote.storage.enable=false"));

        await _client.Admin.TrimTopicAsync("t", StartPosition.AtOffset(trimmedTo), cancellationToken: Token);
        await AlterAsync("remote.log.copy.disable=false");
        await UntilAsync(static partition => partition.Replica.Log.FirstOffset == 3);
        Assert.Equal(values[trimmedTo..], await ReadAsync("t"));
    }

    [Fact]
    public async Task Tiering_TurnedOff_LeavesUploadedRecordsOnDisk()
    {
        await StartMountedAsync(brokers: 1);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.TieringOff, Token);
        await AlterAsync("remote.storage=true segment.bytes=4KiB");
        await ProduceOneAsync(0, padding: 5_000);
        await UntilAsync(static partition => partition.Remote?.NextOffset == 1);

        await AlterAsync($"{TurnOff} local.retention.bytes=0");
        await ProduceOneAsync(1, padding: 5_000);
        await UntilAsync(static partition => partition.Address.Config.LocalRetentionBytes == 0);

        Assert.Equal(0, (await PlanAsync()).LocalStart);
    }

    [Fact]
    public async Task Tiering_TurnedOff_StillExpiresBothTiers()
    {
        await StartTurnedOffAsync();
        await ProduceOneAsync(1);
        await AlterAsync("retention.time=1ms");
        await UntilAsync(partition => partition.StartOffset == 2 && Objects.Length == 0);

        Assert.Equal(1, _mounts[1].Uploads);
    }

    [Fact]
    public async Task Tiering_TurnedOff_IsBackedUpFromBothTiersAndRestoredToTheStore()
    {
        await StartTurnedOffAsync();
        await ProduceOneAsync(1);
        var (metadata, state, batches) = await ExportAsync();
        await _client.Admin.DeleteTopicAsync("t", Token);

        var restore = new RestoreClusterRequest(1, metadata, ["t"], "t", 0, Finish: false);
        var begun = await CallAsync<RestoreClusterRequest, RestoreClusterResponse>(restore);
        var import = new ImportPartitionRequest("t", 0, begun.Topics[0].Id, begun.MetadataVersion, batches, default, 0);
        await CallAsync<ImportPartitionRequest, ImportPartitionResponse>(import);
        await CallAsync<ImportPartitionRequest, ImportPartitionResponse>(import with { State = state });
        await UntilAsync(static partition => partition.Remote?.LocalStart == 2);
        await CallAsync<RestoreClusterRequest, RestoreClusterResponse>(restore with { Finish = true });

        await UntilAsync(static partition => TieringPlan.Of(partition) is { IsOff: true });
        Assert.Equal([Value(0), Value(1)], await ReadAsync("t"));
    }

    [Fact]
    public async Task Tiering_TurnedOffBelowItsLevel_IsRefusedAsByOlderBrokers()
    {
        await StartAsync(static options => options.FeatureLevelMax = FeatureLevel.TieringOff - 1);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.TieringOff - 1, Token);
        await AlterAsync(Offload);
        await UntilAsync(static partition => partition.Address.Config.RemoteStorage);

        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(() => AlterAsync(TurnOff));
        Assert.Equal(ErrorCode.FeatureLevelTooLow, error.Code);
        Assert.Contains("feature level 33", error.Message, StringComparison.Ordinal);
        var change = TopicConfigText.ParseChange([.. Settings(TurnOff)]);
        Assert.False(TopicConfigRules.Alter(_cluster[1].Metadata.Snapshot, new("t", change)).Result.IsOk);
    }

    private async Task StartTurnedOffAsync()
    {
        await StartMountedAsync(brokers: 1);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.TieringOff, Token);
        await OffloadAsync(0);
        await AlterAsync($"{TurnOff} segment.bytes=4KiB");
        await UntilAsync(static partition => partition.Address.Config.IsTieringOff);
    }

    private async Task<TieringPlan> PlanAsync()
    {
        TieringPlan? plan = null;
        await UntilAsync(partition => (plan = TieringPlan.Of(partition)) is not null);
        return plan!;
    }
}
