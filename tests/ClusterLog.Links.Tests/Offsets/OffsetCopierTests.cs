using ClusterLog.Features.Links;
using ClusterLog.Kafka.Tests;
using ClusterLog.Links.Offsets;
using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Tests.Offsets;

public sealed class OffsetCopierTests(TwoSites sites)
{
    private const long Always = long.MaxValue;

    [Fact]
    public async Task Copy_WaitsForTheMirrorsToCatchUp_ExceptForNewGroupsAndResets()
    {
        await using var rig = await StateRig.StartAsync(sites);
        var copier = new OffsetCopier(rig.Context, rig);

        Assert.Equal(0, await CopyAsync(rig, copier, 50, caughtUpAtMs: 0));
        Assert.Equal(0, copier.OffsetsReadAtMs);
        Assert.Equal(50, await CopyAsync(rig, copier, 50, Always));
        Assert.NotEqual(0, copier.OffsetsReadAtMs);
        Assert.Equal(50, await CopyAsync(rig, copier, 80, caughtUpAtMs: 0));
        Assert.Equal(20, await CopyAsync(rig, copier, 20, caughtUpAtMs: 0));
        Assert.Equal(rig.End, await CopyAsync(rig, copier, rig.End + 5, Always));

        // A new controller keeps what is installed, unless the source is below it.
        Assert.Equal(rig.End, await CopyAsync(rig, new(rig.Context, rig), rig.End + 5, caughtUpAtMs: 0));
        Assert.Equal(70, await CopyAsync(rig, copier = new(rig.Context, rig), 70, caughtUpAtMs: 0));

        rig.Offsets = [new(rig.Prefix, rig.Topic, 0, 90, "")];
        await rig.RunAsync(copier, isFinal: true);
        rig.Offsets = [];
        await rig.RunAsync(copier, Always);
        Assert.Equal(90, await ReadAsync(sites.Target, rig.Prefix));
    }

    [Fact]
    public async Task Copy_WhileTheSourceIsDown_InstallsEarlierReadings_AndNothingAfterThePromotion()
    {
        await using var rig = await StateRig.StartAsync(sites);
        var copier = new OffsetCopier(rig.Context, rig);
        await CopyAsync(rig, copier, 50, caughtUpAtMs: 0);

        rig.Offsets = null;
        await KafkaCluster.UntilAsync(async () =>
        {
            await Assert.ThrowsAsync<SourceException>(() => rig.RunAsync(copier, Always));
            return await ReadAsync(sites.Target, rig.Prefix) == 50;
        });

        await rig.PromoteAsync();
        Assert.Equal(50, await CopyAsync(rig, copier, 60, Always));
    }

    [Fact]
    public async Task Copy_SourceLostAfterATrim_RaisesTheOffsetToTheStart()
    {
        await using var rig = await StateRig.StartAsync(sites);
        var copier = new OffsetCopier(rig.Context, rig);
        await CopyAsync(rig, copier, 50, Always);
        var partition = rig.Snapshot.Topics[rig.Topic].Partitions[0];
        await new MirrorWriter(rig.Services).AppendAsync(partition, new(0, [], rig.End, StartOffset: 60, null));

        rig.Offsets = null;

        await KafkaCluster.UntilAsync(async () =>
        {
            await Assert.ThrowsAsync<SourceException>(() => rig.RunAsync(copier, Always));
            return await ReadAsync(sites.Target, rig.Prefix) == 60;
        });
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Copy_OfManyGroups_ReachesTheCoordinatorsOnEveryBroker()
    {
        await using var target = new Site { Size = 3 };
        await target.InitializeAsync();
        await using var rig = await StateRig.StartAsync(sites, target);
        var copier = new OffsetCopier(rig.Context, rig);
        rig.Offsets = [.. Enumerable.Range(0, 3_000).Select(i => new SourceOffset($"g{i}", rig.Topic, 0, i % 997, ""))];
        rig.Offsets = [.. rig.Offsets, new("bad\n", rig.Topic, 0, 1, "")];

        var finding = Assert.Single(await rig.RunAsync(copier, isFinal: true));

        Assert.Contains("control characters", finding.Message, StringComparison.Ordinal);
        foreach (var i in Enumerable.Range(0, 30).Select(i => i * 100))
        {
            Assert.Equal(i % 997, await ReadAsync(target, $"g{i}"));
        }
    }

    private static async Task<long> ReadAsync(Site site, string group)
    {
        var described = await site.Native.Admin.DescribeGroupAsync(group, KafkaCluster.Cancelled);
        return Assert.Single(described.Partitions).CommittedOffset?.Value ?? -1;
    }

    private async Task<long> CopyAsync(StateRig rig, OffsetCopier copier, long offset, long caughtUpAtMs)
    {
        rig.Offsets = [new(rig.Prefix, rig.Topic, 0, offset, "")];
        Assert.Empty(await rig.RunAsync(copier, caughtUpAtMs));
        return await ReadAsync(sites.Target, rig.Prefix);
    }
}
