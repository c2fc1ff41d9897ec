using System.Diagnostics.Metrics;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Objects;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Tiering;

public sealed class HolderVolumeTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("clusterlog-volume-");
    private readonly Meter _meter = new(nameof(HolderVolumeTests));
    private readonly RemoteStore _store;
    private long _generation;

    public HolderVolumeTests()
    {
        var counters = new TieringCounters((name, _, _) => _meter.CreateCounter<long>(name));
        var objects = new DirectoryObjectStore(_root.FullName);
        _store = new(objects, static () => 1, counters, TimeProvider.System, NullLogger.Instance);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _store.Objects.Dispose();
        _meter.Dispose();
        _root.Delete(recursive: true);
    }

    [Theory]
    [InlineData("vol-1", "vol-1", true)]
    [InlineData("vol-1", "vol-2", false)]
    [InlineData("vol-1", null, true)]
    [InlineData(null, "vol-1", true)]
    public async Task Matches_AtTheSamePlaceAndGeneration_FailsOnlyForAnotherSerial(
        string? before, string? after, bool matches)
    {
        await Start(before).RenewAsync(Token);

        Assert.Equal(matches, await Start(after).MatchesAsync(Token));
    }

    [Fact]
    public async Task Renew_WhileARollbackIsPossible_WritesTheEarlierFormat()
    {
        var record = Start("vol-1", mayWriteVolume: false);

        await record.RenewAsync(Token);

        Assert.Matches("^[0-9a-f]{16} [0-9]+$", await _store.ReadTextAsync(record.KeyOf(1), Token));
    }

    [Fact]
    public async Task Renew_BeforeTheFeatureLevelIsKnownAgain_KeepsTheSerial()
    {
        await Start("vol-1").RenewAsync(Token);

        await Start("vol-1", mayWriteVolume: false).RenewAsync(Token);

        Assert.False(await Start("vol-2").MatchesAsync(Token));
    }

    [Fact]
    public void OfDevice_PartitionsAndStackedDevices_GivesTheSerialsOfTheirDisks()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It imitates sysfs with symbolic links.");
        Write("nvme0n1/wwid", "nvme.1d0f-01\n");
        Write("nvme0n1/nvme0n1p1/partition", "1\n");
        Write("sda/device/wwid", "naa.6001\n");
        Write("vda/serial", string.Empty);
        Link("259:1", "nvme0n1/nvme0n1p1");
        Link("dm-0/slaves/sda", "../../sda");
        Link("dm-0/slaves/nvme0n1p1", "../../nvme0n1/nvme0n1p1");

        Assert.Equal("nvme.1d0f-01", VolumeSerial.OfDevice(PathOf("259:1")));
        Assert.Equal("naa.6001,nvme.1d0f-01", VolumeSerial.OfDevice(PathOf("dm-0")));
        Assert.Null(VolumeSerial.OfDevice(PathOf("vda")));
        Assert.Null(VolumeSerial.OfDevice(PathOf("0:42")));
    }

    private HolderRecord Start(string? volume, bool mayWriteVolume = true) =>
        new(_store, 1, "place", _generation, saved => _generation = saved)
        {
            Volume = volume,
            MayWriteVolume = () => mayWriteVolume,
        };

    private string PathOf(string name) => Path.Combine(_root.FullName, name);

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
    }

    private void Link(string name, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        Directory.CreateSymbolicLink(PathOf(name), target);
    }
}
