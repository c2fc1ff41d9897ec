using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class DiskReportTests
{
    private static readonly ReplicaId Peer = new(2);

    [Fact]
    public void Decode_RandomReports_RoundTripsAndRejectsEveryPrefix()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var groups = Enumerable.Range(0, random.Next(5)).Select(_ => new GroupId((ulong)random.NextInt64()))
                .ToHashSet();
            var report = new DiskReport((DiskSpace)random.Next(4), groups);
            var starts = groups.Select(group => (group, new LogIndex((ulong)random.NextInt64()))).ToArray();
            var request = DiskReport.Call.EncodeRequest(report);
            var response = DiskReport.Call.EncodeResponse(LogStarts.Of(starts));

            var decoded = DiskReport.Call.DecodeRequest(request)!;
            Assert.True(decoded.Space == report.Space && groups.SetEquals(decoded.GroupsWithSpace), $"seed {seed}");
            Assert.Equal(starts, DiskReport.Call.DecodeResponse(response)!.ToPairs());
            Assert.All(
                Enumerable.Range(0, request.Length),
                length => Assert.Null(DiskReport.Call.DecodeRequest(request[..length])));
            Assert.All(Enumerable.Range(0, response.Length),
                length => Assert.Null(DiskReport.Call.DecodeResponse(response[..length])));
        }
    }

    [Fact]
    public void SpaceOf_PeerWithOneFullDirectory_SparesTheOthersUntilTheReportExpires()
    {
        var disks = new PeerDisks();
        disks.Update(Peer, new DiskReport(DiskSpace.Full, new HashSet<GroupId> { new(7) }), expiresAtMilliseconds: 100);
        disks.Expire(nowMilliseconds: 99);
        Assert.Equal((DiskSpace.Ok, DiskSpace.Full), (disks.SpaceOf(Peer, new(7)), disks.SpaceOf(Peer, new(8))));
        disks.Expire(nowMilliseconds: 100);
        Assert.False(disks.IsFull(Peer));
    }
}
