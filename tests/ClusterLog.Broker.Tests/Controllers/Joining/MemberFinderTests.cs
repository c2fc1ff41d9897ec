using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Joining;

public sealed class MemberFinderTests : IAsyncDisposable
{
    private readonly FakeMetadataGroup _group = new();
    private readonly FakePeers _peers = new() { Connected = { 2, 4 } };
    private readonly ManualTimeProvider _time = new();
    private readonly List<KnownMembers> _told = [];
    private readonly List<int> _asked = [];
    private readonly MemberFinder _finder;

    public MemberFinderTests()
    {
        _peers.OnRequest = (to, _, _) =>
        {
            _asked.Add(to.Value);
            return ValueTask.FromResult(MembersQuestion.Call.EncodeResponse(new(new LogIndex(9), 7, "4=d:1")));
        };
        _finder = new MemberFinder(
            1,
            _group,
            _peers,
            () => [1, 2, 3, 4],
            told =>
            {
                _told.Add(told);
                return told.Members;
            },
            _time,
            NullLogger.Instance);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Look_NoLeaderTwiceInARow_AsksThosePeersThatAreConnected()
    {
        await _finder.LookAsync(Cancel);
        Assert.Empty(_asked);
        await _finder.LookAsync(Cancel);
        Assert.Equal([2, 4], _asked);
        Assert.All(_told, static told => Assert.Equal((new LogIndex(9), 7), (told.Version, told.ClusterId)));
        Assert.Equal(2, _told.Count);
    }

    [Theory]
    [InlineData(1, true, false)]
    [InlineData(2, true, false)]
    [InlineData(3, true, true)]
    [InlineData(2, false, true)]
    public async Task Look_LeaderKnown_AsksWhereItIsNotConnectedOrTheMetadataIsOld(int leader, bool isCurrent, bool asks)
    {
        (_group.Leader, _group.IsCurrent) = (new ReplicaId(leader), isCurrent);
        await _finder.LookAsync(Cancel);
        await _finder.LookAsync(Cancel);
        Assert.Equal(asks ? [2, 4] : [], _asked);
    }

    [Fact]
    public async Task Look_LeaderComesAndGoes_DoesNotAskAtOnce()
    {
        await _finder.LookAsync(Cancel);
        _group.Leader = new ReplicaId(2);
        await _finder.LookAsync(Cancel);
        _group.Leader = ReplicaId.None;
        await _finder.LookAsync(Cancel);
        Assert.Empty(_asked);
    }

    [Fact]
    public async Task Look_PeerOfAnEarlierVersion_TellsNothing_AndIsLeftAloneForAWhile()
    {
        var known = _peers.OnRequest!;
        _peers.OnRequest = async (to, request, cancel) =>
        {
            var answer = await known(to, request, cancel);
            Assert.Null(MetadataForward.DecodeRequest(request, out var error));
            return to.Value == 4
                ? answer
                : MetadataForward.EncodeResponse(new MetadataResult(ErrorCode.MalformedRequest, error!, LogIndex.Zero));
        };
        for (var look = 0; look < 3; look++)
        {
            await _finder.LookAsync(Cancel);
        }

        Assert.Equal([2, 4, 4], _asked);
        Assert.Equal(2, _told.Count);
        _time.Advance(TimeSpan.FromSeconds(31));
        await _finder.LookAsync(Cancel);
        Assert.Equal([2, 4, 4, 2, 4], _asked);
    }

    [Fact]
    public async Task Look_PeerThatDoesNotAnswer_DoesNotKeepTheOthersFromIt()
    {
        var known = _peers.OnRequest!;
        _peers.OnRequest = (to, request, cancel) => to.Value == 2
            ? throw new PeerUnavailableException("it is slow", outcomeUnknown: true)
            : known(to, request, cancel);
        await _finder.LookAsync(Cancel);
        await _finder.LookAsync(Cancel);
        Assert.Equal([4], _asked);
        Assert.Single(_told);
    }

    public ValueTask DisposeAsync() => _finder.DisposeAsync();
}
