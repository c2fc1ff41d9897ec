using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>
/// As long as this broker does not meet the metadata's leader, or its metadata is not current: asks the peers that it is
/// connected to who belongs to the cluster. One that has joined while this broker was away, or is elsewhere by now, may be
/// the leader, or the voter that a majority lacks; its metadata would say so, and comes from that leader. What is found
/// adds to whom the mesh dials.
/// </summary>
/// <param name="broker">This broker.</param>
/// <param name="members">The brokers that it knows.</param>
/// <param name="learn">Takes what a peer tells; gives what of it is news.</param>
internal sealed class MemberFinder(
    int broker,
    IMetadataGroup group,
    IPeerRequests peers,
    Func<IEnumerable<int>> members,
    Func<KnownMembers, IReadOnlyList<PeerAddress>> learn,
    TimeProvider time,
    ILogger logger) : IAsyncDisposable
{
    /// <summary>How often it looks; it asks when it finds at two looks in a row that it must, so elections pass unasked.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>When a peer is asked again that did not know the question: each time it writes that to its log.</summary>
    private static readonly TimeSpan UnknownRetry = TimeSpan.FromSeconds(30);

    private readonly Dictionary<int, long> _unknownTo = [];
    private Rounds? _rounds;
    private bool _wasLost;

    /// <summary>Without current metadata, or a link to its leader.</summary>
    private bool IsLost =>
        !group.IsCurrent
        || group.Leader.IsNone
        || (group.Leader.Value != broker && !peers.IsConnected(new ReplicaId(group.Leader.Value)));

    /// <summary>Begins to look. Once.</summary>
    public void Start()
    {
        _rounds = new Rounds(Interval, time, LookAsync, logger.FindingEnded);
        _rounds.Start();
    }

    public ValueTask DisposeAsync() => _rounds?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>One look. From the rounds alone, or from whoever has not started them.</summary>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        var isToAsk = IsLost && _wasLost;
        _wasLost = IsLost;
        if (!isToAsk)
        {
            return;
        }

        int[] asked = [.. members().Where(IsToBeAsked)];
        var answers = await Task.WhenAll(asked.Select(peer => AskAsync(peer, cancellationToken)));
        foreach (var (peer, answer) in asked.Zip(answers))
        {
            if (answer.HasAnswered)
            {
                Take(peer, answer.Told);
            }
        }
    }

    private bool IsToBeAsked(int peer) =>
        peer != broker
        && peers.IsConnected(new ReplicaId(peer))
        && !(_unknownTo.TryGetValue(peer, out var since) && time.GetElapsedTime(since) < UnknownRetry);

    private async Task<(bool HasAnswered, KnownMembers? Told)> AskAsync(int peer, CancellationToken cancellationToken)
    {
        try
        {
            var response = await MembersQuestion.Call.AskAsync(
                peers, new(peer), new(), AnswerTimeout, cancellationToken);
            return (true, response?.ToKnown());
        }
        catch (PeerUnavailableException)
        {
            // It is asked again, if this goes on.
            return (false, null);
        }
    }

    private void Take(int peer, KnownMembers? told)
    {
        if (told is null)
        {
            _unknownTo[peer] = time.GetTimestamp();
            return;
        }

        _unknownTo.Remove(peer);
        if (learn(told) is { Count: > 0 } news)
        {
            logger.MembersFound(broker, string.Join(", ", news), peer, told.Version, group.Snapshot.Version);
        }
    }
}
