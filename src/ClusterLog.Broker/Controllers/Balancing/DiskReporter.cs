using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>
/// Sends a <see cref="DiskReport"/> to the peers while a disk of this broker is full, and records theirs in
/// <see cref="PeerDisks"/>.
/// </summary>
/// <remarks>
/// A full follower takes no records, so it never reaches a trim that is behind them in the log. Instead it cuts its log
/// up to where the leader's starts. That is safe because a leader cuts its log only by committed state.
/// </remarks>
/// <param name="receivers">The connected peers that understand reports.</param>
/// <param name="groups">The groups that this broker may lead.</param>
internal sealed class DiskReporter(
    ShardServices services,
    IShards shards,
    IPeerRequests peers,
    Func<IEnumerable<ReplicaId>> receivers,
    Func<IEnumerable<GroupId>> groups)
{
    /// <summary>How often <see cref="RunOnceAsync"/> should be called.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private const long RepeatMilliseconds = 1_000;
    private const long LifetimeMilliseconds = 5 * RepeatMilliseconds;
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(RepeatMilliseconds);

    private DiskSpace _reported;
    private long _reportedAt;

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var now = services.Time.GetMilliseconds();
        services.PeerDisks.Expire(now);
        var space = services.Storage.Engines.Max(static engine => engine.Failure is null ? engine.Space : DiskSpace.Ok);
        if (space == _reported && (space == DiskSpace.Ok || now - _reportedAt < RepeatMilliseconds))
        {
            return;
        }

        (_reported, _reportedAt) = (space, now);
        HashSet<GroupId> withSpace = space == DiskSpace.Ok ? [] : [.. services.Storage.GroupsWithSpace];
        var report = new DiskReport(space, withSpace);
        await Task.WhenAll(receivers().Select(peer => SendAsync(peer, report, cancellationToken)));
    }

    /// <summary>Takes a peer's report. Any thread.</summary>
    public async Task<LogStarts> AnswerAsync(ReplicaId peer, DiskReport report)
    {
        services.PeerDisks.Update(peer, report, services.Time.GetMilliseconds() + LifetimeMilliseconds);
        var questions = groups()
            .Where(group => report.Space != DiskSpace.Ok && !report.GroupsWithSpace.Contains(group))
            .Select(group => (Group: group, Start: shards.AskAsync(group, shard => StartFor(peer, shard.Find(group)))))
            .ToList();
        var starts = new List<(GroupId Group, LogIndex Start)>();
        foreach (var (group, start) in questions)
        {
            starts.Add((group, await start));
        }

        return LogStarts.Of(starts.FindAll(static item => item.Start > LogIndex.Zero));
    }

    /// <summary>The index after which a leader's log starts, if the peer's replica is behind; else zero.</summary>
    private static LogIndex StartFor(ReplicaId peer, Replica? replica) =>
        replica is { Leads: true }
        && replica.Followers.Any(
            follower => follower.IsSameBroker(peer) && replica.Progress(follower).Match < replica.Commit)
            ? replica.Log.FirstIndex.Previous
            : LogIndex.Zero;

    // A lost report is repeated while the disk is full, and expires at the peer otherwise.
    private async Task SendAsync(ReplicaId peer, DiskReport report, CancellationToken cancellationToken)
    {
        var response = await DiskReport.Call.TryAskAsync(peers, peer, report, Timeout, cancellationToken);
        foreach (var (group, start) in response?.ToPairs() ?? [])
        {
            shards.Post(group, new CutLogWork(group, start));
        }
    }

    private sealed class CutLogWork(GroupId group, LogIndex leaderStart) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (shard.Find(group) is { IsStopped: false, Leads: false } follower)
            {
                shard.Touch(follower);
                follower.Log.TrimTo(LogIndex.Min(leaderStart, follower.Applied));
            }
        }
    }
}
