using System.Collections.Immutable;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Controllers.Joining;

public sealed class FoundMembersTests
{
    private const long Cluster = 77;

    // The metadata of broker 1 as of entry 50: 5 was removed, and 6 has joined again after it was.
    private static readonly MetadataSnapshot Own = new()
    {
        Version = new LogIndex(50),
        ClusterId = Cluster,
        Brokers = Brokers((1, "a:1"), (2, "b:1"), (3, "c:1"), (6, "f:1")),
        Removed = ImmutableSortedDictionary<int, long>.Empty.Add(5, 55).Add(6, 66),
    };

    private readonly FoundMembers _found = new(broker: 1);

    [Fact]
    public void Take_FromNewerMetadata_AddsThoseThatLackAndNewerAddresses_AndTakesNobodyAway()
    {
        var news = _found.Take(Told(60, "1=x:9", "2=b:1", "4=d:1", "6=f:2"), Own, Membership());
        Assert.Equal(["4=d:1", "6=f:2"], news.Select(static member => member.ToString()));
        Assert.Equal("1=a:1,2=b:1,3=c:1,4=d:1,6=f:2", Union(Own));
    }

    [Fact]
    public void Take_BrokerThatThisMetadataHasAsRemoved_IsNotAdded()
    {
        Assert.Empty(_found.Take(Told(60, "5=e:1"), Own, Membership()));
        Assert.Equal("1=a:1,2=b:1,3=c:1,6=f:1", Union(Own));
    }

    [Theory]
    [InlineData(50, Cluster)]
    [InlineData(49, Cluster)]
    [InlineData(60, Cluster + 1)]
    [InlineData(60, 0)]
    public void Take_MetadataThatIsNoNewerOrOfAnotherCluster_AddsNothing(ulong version, long cluster)
    {
        Assert.Empty(_found.Take(Told(version, "2=b:2", "4=d:1") with { ClusterId = cluster }, Own, Membership()));
        Assert.Equal("1=a:1,2=b:1,3=c:1,6=f:1", Union(Own));
    }

    [Fact]
    public void Take_OlderAfterNewer_KeepsTheNewer()
    {
        _found.Take(Told(60, "4=d:2"), Own, Membership());
        Assert.Empty(_found.Take(Told(55, "4=d:1"), Own, Membership()));
        Assert.Equal("1=a:1,2=b:1,3=c:1,4=d:2,6=f:1", Union(Own));
    }

    [Fact]
    public void AddTo_SnapshotsOnTheWay_KeepWhatWasFound_UntilOneIsAsNew()
    {
        _found.Take(Told(60, "4=d:1"), Own, Membership());
        Assert.Equal("1=a:1,2=b:1,3=c:1,4=d:1,6=f:1", Union(Own with { Version = new LogIndex(59) }));

        // From then on this broker's own metadata alone counts, whatever it says.
        Assert.Equal("1=a:1,2=b:1,3=c:1,6=f:1", Union(Own with { Version = new LogIndex(60) }));
        Assert.Equal("1=a:1,2=b:1,3=c:1,6=f:1", Union(Own));
    }

    [Fact]
    public void AddTo_RemovedMeanwhile_IsNotAdded()
    {
        _found.Take(Told(60, "4=d:1"), Own, Membership());
        Assert.Equal(
            "1=a:1,2=b:1,3=c:1,6=f:1",
            Union(Own with { Version = new LogIndex(55), Removed = Own.Removed.Add(4, 44) }));
    }

    [Fact]
    public void Question_Response_ReadsBack()
    {
        var bytes = MembersQuestion.Call.EncodeResponse(MembersResponse.Of(KnownMembers.Of(Own)));
        var read = MembersQuestion.Call.DecodeResponse(bytes)?.ToKnown();
        Assert.NotNull(read);
        Assert.Equal((new LogIndex(50), Cluster), (read.Version, read.ClusterId));
        Assert.Equal(["1=a:1", "2=b:1", "3=c:1", "6=f:1"], read.Members.Select(static member => member.ToString()));
    }

    private static KnownMembers Told(ulong version, params string[] members) =>
        new(new LogIndex(version), Cluster, [.. members.Select(PeerAddress.Parse)]);

    private static PeerMembership Membership() =>
        PeerMembership.Of(KnownMembers.Read(KnownMembers.Write(Own)), "1,2,3", Cluster);

    private static ImmutableSortedDictionary<int, BrokerInfo> Brokers(params (int Id, string Address)[] brokers) =>
        brokers.ToImmutableSortedDictionary(
            static broker => broker.Id,
            static broker => new BrokerInfo(broker.Id, "h", 9000, broker.Address, string.Empty, "1", broker.Id));

    private string Union(MetadataSnapshot own)
    {
        var members = KnownMembers.Of(own).Members.ToDictionary(static member => member.BrokerId);
        _found.AddTo(members, own);
        return string.Join(',', members.Values.OrderBy(static member => member.BrokerId));
    }
}
