using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Controllers.Sessions;

/// <summary>Broker 1 is the controller, and broker 3 has a session.</summary>
public sealed class SilenceVoteTests
{
    private const int Suspect = 3;

    private static readonly LiveSessions Sessions = new(10, [(Suspect, 9)]);

    private readonly HashSet<(int, int)> _links = [(1, 2)];
    private readonly Dictionary<int, SilenceVote> _votes = [];
    private long _bytes;
    private bool _answers = true;

    public SilenceVoteTests()
    {
        foreach (var id in Enumerable.Range(1, 2))
        {
            var broker = new Member(this, id);
            _votes[id] = new(id, broker, broker);
        }
    }

    [Fact]
    public async Task IsDead_OnlyAfterAllChecksWithoutAByte()
    {
        Check(PeerSilence.ChecksMax, 1, 2);
        _bytes++;
        Check(PeerSilence.ChecksMax, 1, 2);
        Assert.False(await IsDeadAsync());

        Check(1, 1, 2);
        Assert.True(await IsDeadAsync());
    }

    [Fact]
    public async Task IsDead_WhenOnlyTheControllersClockRunsFast_IsFalse()
    {
        Check(10 * PeerSilence.ChecksMax, 1);
        Check(2, 2);

        Assert.False(await IsDeadAsync());
    }

    [Fact]
    public async Task IsDead_WhileAnotherBrokerReachesItOrNoMajorityAnswers_IsFalse()
    {
        Check(PeerSilence.ChecksMax + 1, 1, 2);
        _links.Add((2, Suspect));
        Assert.False(await IsDeadAsync());

        _links.Remove((2, Suspect));
        _answers = false;
        Assert.False(await IsDeadAsync());
    }

    [Fact]
    public async Task IsDead_RightAfterAnOutageOfAllLinks_IsFalse()
    {
        _links.Clear();
        Check(10 * PeerSilence.ChecksMax, 1, 2);
        _links.Add((1, 2));
        Check(PeerSilence.ChecksMax, 1, 2);

        Assert.False(await IsDeadAsync());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(8, true)]
    [InlineData(9, false)]
    [InlineData(11, false)]
    public void HasEnded_OnlyForAKnownSessionThatIsNotOpen(long id, bool expected) =>
        Assert.Equal(expected, Sessions.HasEnded(id));

    private Task<bool> IsDeadAsync() => _votes[1].IsDeadAsync(Suspect, TestContext.Current.CancellationToken);

    private void Check(int times, params int[] brokers)
    {
        for (var i = 0; i < times; i++)
        {
            Array.ForEach(brokers, broker => _votes[broker].Check(Sessions, _ => _bytes));
        }
    }

    private sealed class Member(SilenceVoteTests test, int id) : IMetadataGroup, IPeerRequests
    {
        public ReplicaId Leader => new(1);

        public bool IsLeader => id == 1;

        public bool HasCaughtUp => true;

        public MetadataSnapshot Snapshot { get; } = MetadataSnapshot.Empty with
        {
            Brokers = MetadataSnapshot.Empty.Brokers.Add(1, null!).Add(2, null!).Add(Suspect, null!),
        };

        public bool Votes(int broker) => true;

        public bool IsConnected(ReplicaId peer) =>
            test._links.Contains((Math.Min(id, peer.Value), Math.Max(id, peer.Value)));

        public Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
            Task.FromResult(test._answers && test._votes.TryGetValue(to.Value, out var vote)
                ? SilenceVote.Call.EncodeResponse(vote.Answer(SilenceVote.Call.DecodeRequest(request)!))
                : default);

        public Task<MetadataResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task WaitForVersionAsync(LogIndex index, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
