using System.Text.RegularExpressions;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Broker.Tests.Controllers.Tiering;

public sealed class HolderPlaceTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("clusterlog-place-");

    public void Dispose() => _data.Delete(recursive: true);

    [Fact]
    public void ReadInode_OfAFolderAndItsReplacement_FollowsTheFolder()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It replaces statx.");
        var path = _data.CreateSubdirectory("wal").FullName;
        var original = FolderIdentity.ReadInode(path);

        Directory.Move(path, path + ".old");
        Assert.Throws<IOException>(() => FolderIdentity.Of(path));
        Directory.CreateDirectory(path);

        Assert.Equal(original, FolderIdentity.ReadInode(path + ".old"));
        Assert.NotEqual(original, FolderIdentity.ReadInode(path));
    }

    [Fact]
    public void PlaceOf_APodWithANewIpOrAnotherDisk_ChangesOnlyWithItsName()
    {
        var path = _data.FullName;
        _data.CreateSubdirectory("wal");
        var options = new BrokerOptions { BrokerId = 1, Cluster = [new(1, "b.prod", 9401)], DataDirectory = path };
        var place = TieringParts.PlaceOf(options);
        Assert.Matches($"^b.prod b.prod {Regex.Escape(path)} [1-9][0-9]*$", place);
        Assert.Equal($"b.prod b.prod {path} {FolderIdentity.Of(Path.Combine(path, "wal"))}", place);

        options.PeerListen = new("192.0.2.1", 9401);
        options.DataDirectory = $"{path}/,/b";
        Assert.Equal(place, TieringParts.PlaceOf(options));

        options.PeerAdvertised = new("b.staging", 9401);
        Assert.NotEqual(place, TieringParts.PlaceOf(options));

        options.PeerAdvertised = new("b.prod", 9401);
        options.Cluster = [new(1, "b.staging", 9401)];
        Assert.NotEqual(place, TieringParts.PlaceOf(options));
    }
}
