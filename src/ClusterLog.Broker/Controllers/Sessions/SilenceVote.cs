using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Sessions;

/// <summary>
/// Decides whether a broker is dead: a majority of the metadata voters find it silent, and no broker that answers has
/// heard from it. Thread safe.
/// <code>
/// request   [65, broker]
/// response  isSilent
/// </code>
/// </summary>
internal sealed class SilenceVote(int self, IMetadataGroup metadata, IPeerRequests peers)
{
    public static readonly PeerCall<SilenceRequest, SilenceResponse> Call = new(65, ResponseLayout.Bare);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly PeerSilence _silence = new();

    /// <summary>Call once per <see cref="PeerSilence.Interval"/>.</summary>
    /// <param name="sessions">Only brokers with a session are watched.</param>
    /// <param name="bytesFrom">The total bytes received from a broker.</param>
    public void Check(LiveSessions sessions, Func<int, long> bytesFrom)
    {
        // Without a majority, this broker may be the one that is cut off. After an outage all get time to reconnect.
        if (sessions.Open.Length == 0 || !IsMajority(broker => broker == self || IsConnected(broker)))
        {
            _silence.Reset();
            return;
        }

        foreach (var (broker, _) in sessions.Open)
        {
            _silence.Check(broker, bytesFrom(broker));
        }
    }

    public async Task<bool> IsDeadAsync(int broker, CancellationToken cancellationToken)
    {
        if (!IsSilent(broker))
        {
            return false;
        }

        var asked = metadata.Snapshot.Brokers.Keys.Where(IsConnected).ToList();
        var answers = await Task.WhenAll(asked.Select(async peer =>
            (await Call.TryAskAsync(peers, new(peer), new(broker), AnswerTimeout, cancellationToken))?.IsSilent));
        var agreeing = asked.Where((_, i) => answers[i] is true).Append(self).ToList();
        return Array.IndexOf(answers, false) < 0 && IsMajority(agreeing.Contains) && IsSilent(broker);
    }

    public SilenceResponse Answer(SilenceRequest request) => new(IsSilent(request.Broker));

    private bool IsConnected(int broker) => peers.IsConnected(new ReplicaId(broker));

    private bool IsSilent(int broker) => broker != self && _silence.IsSilent(broker) && !IsConnected(broker);

    private bool IsMajority(Func<int, bool> counts)
    {
        var voters = metadata.Snapshot.Brokers.Keys.Where(metadata.Votes).ToList();
        return 2 * voters.Count(counts) > voters.Count;
    }
}

[WireRecord]
internal sealed partial record SilenceRequest(int Broker) : IPeerMessage<SilenceRequest>;

[WireRecord]
internal sealed partial record SilenceResponse(bool IsSilent) : IPeerMessage<SilenceResponse>;
