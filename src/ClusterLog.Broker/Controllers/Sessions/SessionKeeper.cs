using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Sessions;

/// <summary>
/// Opens this broker's session on demand, and tells the local queues when a session has ended. On the controller, it
/// ends the sessions of dead brokers. A session needs no renewal, so an election or a full disk cannot end it.
/// Thread safe.
/// </summary>
internal sealed class SessionKeeper(
    int self, IMetadataGroup metadata, MetadataService service, IPeerRequests peers, IShards shards, TimeProvider time)
{
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private volatile LiveSessions _live = LiveSessions.None;
    private volatile LiveSessions _announced = LiveSessions.None;
    private bool _isUnannouncedInUse;
    private Task<long> _opening = Task.FromResult(0L);
    private long _own;

    /// <summary>Gives the total bytes received from a broker.</summary>
    public required Func<int, long> BytesFrom { get; init; }

    /// <summary>The source of change ids. Must be thread safe.</summary>
    public required Random Ids { get; init; }

    public SilenceVote Vote { get; } = new(self, metadata, peers);

    /// <summary>As of this broker's metadata. Allocates only after that has changed.</summary>
    public LiveSessions Live
    {
        get
        {
            var (snapshot, live) = (metadata.Snapshot, _live);
            return live.Version == (long)snapshot.Version.Value ? live : _live = LiveSessions.Of(snapshot);
        }
    }

    /// <summary>Whether a session has ended. If it has not, the local queues are told when it does.</summary>
    public bool HasEnded(long id)
    {
        // A session that no round has seen may end before one does, as when the metadata catches up after an outage.
        // This comes before the read of Live, so that a round cannot pass between the two unnoticed.
        if (id > _announced.Version)
        {
            Interlocked.Exchange(ref _isUnannouncedInUse, true);
        }

        return Live.HasEnded(id);
    }

    /// <summary>Returns the id of this broker's session, or 0 if none can be opened now. Does not fail.</summary>
    public Task<long> OpenAsync()
    {
        lock (_gate)
        {
            var isClosed = _opening.IsCompleted && (_own == 0 || Live.HasEnded(_own));
            if (isClosed && metadata.Snapshot.FeatureLevel >= FeatureLevel.Compatibility)
            {
                _opening = CommitOpenAsync();
            }

            return _opening;
        }
    }

    /// <summary>The caller starts and disposes the result.</summary>
    public Rounds CreateRounds(ILogger logger) =>
        new(PeerSilence.Interval, time, token => RunOnceAsync(logger, token), logger.SessionKeeperFailed);

    public async Task RunOnceAsync(ILogger logger, CancellationToken cancellationToken)
    {
        var live = Live;
        Announce(live);
        Vote.Check(live, BytesFrom);
        foreach (var (broker, id) in live.Open)
        {
            var isOver = broker == self
                ? IsLeftOver(id)
                : metadata.IsLeader && await Vote.IsDeadAsync(broker, cancellationToken);
            if (isOver && await TryEndAsync(broker, id, cancellationToken))
            {
                logger.SessionEnded(broker, broker == self ? "has restarted" : "is unreachable");
            }
        }
    }

    private async Task<long> CommitOpenAsync()
    {
        // Conditional, so that an attempt that has timed out cannot replace a later session.
        var change = CatalogChange.Put(new(LiveSessions.KeyOf(self), default), expected: Live.IdOf(self));
        return _own = await TryCommitAsync(change, CancellationToken.None);
    }

    /// <summary>Whether a session of this broker is from before its restart, or from a timed-out attempt.</summary>
    private bool IsLeftOver(long id)
    {
        lock (_gate)
        {
            return metadata.HasCaughtUp && _opening.IsCompleted && _own != id;
        }
    }

    private void Announce(LiveSessions live)
    {
        var before = _announced;
        if (live.Version == before.Version)
        {
            return;
        }

        _announced = live;
        var mayHaveMissedOne = Interlocked.Exchange(ref _isUnannouncedInUse, false);
        if (mayHaveMissedOne || before.Open.Any(session => live.HasEnded(session.Id)))
        {
            var partitions = metadata.Snapshot.ByGroup.Values;
            foreach (var partition in partitions.Where(static partition => partition.Subscriptions.Length > 0))
            {
                shards.Post(partition.Group, new SessionEndedWork(partition.Group));
            }
        }
    }

    private async Task<bool> TryEndAsync(int broker, long id, CancellationToken cancellationToken) =>
        await TryCommitAsync(CatalogChange.Delete(LiveSessions.KeyOf(broker), expected: id), cancellationToken) > 0;

    /// <returns>The metadata version of the change; 0 if it has failed, or its outcome is unknown.</returns>
    private async Task<long> TryCommitAsync(CatalogChange change, CancellationToken cancellationToken)
    {
        try
        {
            var command = new AlterCatalogCommand(Ids.NextInt64(1, long.MaxValue), [change]);
            return (await service.CommitAsync(command, CommitTimeout, cancellationToken)).Payload;
        }
        catch (BrokerException)
        {
            // The next round or caller tries again. Meanwhile attachments and leases end by their own timeouts.
            return 0;
        }
    }

    private sealed class SessionEndedWork(GroupId group) : IShardWork
    {
        public void Run(Shard shard) => PartitionQueues.LedOn(shard, group)?.OnSessionEnded();
    }
}
