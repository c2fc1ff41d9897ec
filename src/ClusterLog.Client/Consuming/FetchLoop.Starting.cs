using System.Runtime.InteropServices;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Consuming;

/// <content>Which partitions are asked of whom, and when.</content>
internal sealed partial class FetchLoop
{
    // The partitions that can be asked about, while that is done. The lists are kept as long as the metadata are the same.
    private readonly Dictionary<PartitionLeader, List<PartitionCursor>> _byLeader = new(LeaderAddressComparer.Instance);
    private ClusterSnapshot? _snapshot;

    private void StartAll(ClusterSnapshot snapshot, long now)
    {
        if (snapshot != _snapshot)
        {
            _snapshot = snapshot;
            _byLeader.Clear();
            RequireSameTopics(snapshot);
        }

        _followers.Expire(_cursors, now);
        foreach (var cursor in _cursors)
        {
            var leader = cursor.Route.LeaderIn(snapshot);
            var isHeld = cursor.IsHeld || cursor.WaitsFor is not null;
            if (cursor.IsDone || isHeld || (cursor.IsBusy && !cursor.HasMovedTo(leader)))
            {
                continue;
            }

            if (now < cursor.PausedUntil && !IsNews(leader, cursor.StaleLeader))
            {
                continue;
            }

            if (leader is null)
            {
                (cursor.Leader, cursor.Follower) = (null, null);
                _access.Metadata.KeepWatching(cursor.Id.Topic);
                Pause(cursor, NoLeader(snapshot, cursor));
                continue;
            }

            (cursor.Question, cursor.Leader) = (null, leader);
            leader = _followers.Choose(cursor, leader, IsLooking(cursor), now);
            if (!_byLeader.TryGetValue(leader, out var cursors))
            {
                _byLeader.Add(leader, cursors = []);
            }

            cursors.Add(cursor);
        }

        foreach (var (leader, cursors) in _byLeader)
        {
            if (cursors.Exists(IsLooking))
            {
                Look(leader, [.. cursors.Where(IsLooking)]);
                cursors.RemoveAll(IsLooking);
            }

            StartFetching(leader, CollectionsMarshal.AsSpan(cursors), now);
            cursors.Clear();
        }
    }

    /// <summary>Fails if a topic was created again. Callers that wait for topics replace their cursors instead.</summary>
    private void RequireSameTopics(ClusterSnapshot snapshot)
    {
        if (_settings.WaitsForTopics)
        {
            return;
        }

        foreach (var cursor in _cursors)
        {
            var found = snapshot.FindTopicId(cursor.Id.Topic);
            TopicIds.RequireSame(cursor.Id.Topic, cursor.TopicId, found);
            if (cursor.TopicId == Guid.Empty)
            {
                cursor.TopicId = found;
            }
        }
    }

    private static bool IsLooking(PartitionCursor cursor) => !cursor.HasRange;

    /// <summary>
    /// Asks a leader for all of its partitions that can be fetched now. If others of them are in a fetch that waits for new
    /// records, these do not wait for its end, but for the same time: then all go in one fetch again.
    /// </summary>
    private void StartFetching(PartitionLeader leader, ReadOnlySpan<PartitionCursor> cursors, long now)
    {
        if (!_brokers.TryGetValue(leader.BrokerId, out var broker))
        {
            _brokers.Add(leader.BrokerId, broker = new BrokerFetch());
        }

        if (cursors.Length == 0 || broker.Unread >= _settings.UnreadAnswersMax || _memory?.MayPrefetch == false)
        {
            return;
        }

        if (broker.UnderWay == 0)
        {
            broker.DueAt = now + _access.Time.ToTimestamps(_settings.FetchWaitMax);
        }

        var wait = TimeSpan.FromSeconds((broker.DueAt - now) / (double)_access.Time.TimestampFrequency);
        if (broker.UnderWay > 0 && wait < TimeSpan.FromMilliseconds(1))
        {
            return;
        }

        var underWay = broker.UnderWay++;
        var first = (int)((uint)broker.Turn++ % (uint)cursors.Length);
        PartitionCursor[] rotated = [.. cursors[first..], .. cursors[..first]];
        Fetch(broker, leader, rotated, ToRequest(rotated, wait, underWay));
    }

    private static bool IsNews(PartitionLeader? leader, PartitionLeader? stale) =>
        leader is not null && (stale is null || leader.Term > stale.Term);
}
