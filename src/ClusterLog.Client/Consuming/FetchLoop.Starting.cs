using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Consuming;

/// <content>Which partitions are asked of whom, and when.</content>
internal sealed partial class FetchLoop
{
    private void StartAll(long now)
    {
        var snapshot = _access.Metadata.Current;
        var byLeader = new Dictionary<PartitionLeader, List<PartitionCursor>>(LeaderAddressComparer.Instance);
        foreach (var cursor in _cursors)
        {
            var leader = snapshot.FindLeader(cursor.Id);
            if (cursor.IsDone || cursor.IsHeld || (cursor.IsBusy && !cursor.HasMovedTo(leader)))
            {
                continue;
            }

            if (now < cursor.PausedUntil && !IsNews(leader, cursor.StaleLeader))
            {
                continue;
            }

            if (leader is null)
            {
                cursor.Leader = null;
                Pause(cursor, NoLeader(snapshot, cursor));
                continue;
            }

            (cursor.Question, cursor.Leader) = (null, leader);
            if (!byLeader.TryGetValue(leader, out var cursors))
            {
                byLeader.Add(leader, cursors = []);
            }

            cursors.Add(cursor);
        }

        foreach (var (leader, cursors) in byLeader)
        {
            StartLooking(leader, [.. cursors.Where(static cursor => cursor.LookFor is not null)]);
            StartFetching(leader, [.. cursors.Where(static cursor => cursor.LookFor is null)], now);
        }
    }

    private void StartLooking(PartitionLeader leader, PartitionCursor[] cursors)
    {
        if (cursors.Length > 0)
        {
            Array.ForEach(cursors, cursor => cursor.Question = cursors);
            _running.Add(LookAsync(leader, cursors, _stopping.Token));
        }
    }

    /// <summary>
    /// Asks a leader for all of its partitions that can be fetched now. If others of them are in a fetch that waits for new
    /// records, these do not wait for its end, but for the same time: then all go in one fetch again.
    /// </summary>
    private void StartFetching(PartitionLeader leader, PartitionCursor[] cursors, long now)
    {
        if (!_brokers.TryGetValue(leader.BrokerId, out var broker))
        {
            _brokers.Add(leader.BrokerId, broker = new BrokerFetch());
        }

        if (cursors.Length == 0 || broker.Unread >= _settings.UnreadAnswersMax)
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
        Array.ForEach(rotated, cursor => cursor.Question = rotated);
        _running.Add(FetchAsync(broker, leader, rotated, ToRequest(rotated, wait, underWay), _stopping.Token));
    }

    private static bool IsNews(PartitionLeader? leader, PartitionLeader? stale) =>
        leader is not null && (stale is null || leader.Term > stale.Term);
}
