using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Broker.Tests.Controllers.Tiering;

public sealed class HolderPlaceTests
{
    [Fact]
    public void PlaceOf_APodWithANewIpOrAnotherDisk_ChangesOnlyWithItsName()
    {
        var options = new BrokerOptions { BrokerId = 1, Cluster = [new(1, "b.prod", 9401)], DataDirectory = "/a" };
        var place = TieringParts.PlaceOf(options);
        Assert.Equal($"b.prod b.prod {Path.GetFullPath("/a")} {FolderIdentity.Of("/a/wal")}", place);

        options.PeerListen = new("192.0.2.1", 9401);
        options.DataDirectory = "/a/,/b";
        Assert.Equal(place, TieringParts.PlaceOf(options));

        options.PeerAdvertised = new("b.staging", 9401);
        Assert.NotEqual(place, TieringParts.PlaceOf(options));

        options.PeerAdvertised = new("b.prod", 9401);
        options.Cluster = [new(1, "b.staging", 9401)];
        Assert.NotEqual(place, TieringParts.PlaceOf(options));
    }
}
