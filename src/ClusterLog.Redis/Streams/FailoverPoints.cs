using System.Collections.Concurrent;
using ClusterLog.Protocol;
using ClusterLog.Redis.Sessions;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// Keeps readers from skipping entries after a failover or restore. An id that the source assigned beyond the copied
/// entries can be higher than those of the entries that were added here since. Thread safe.
/// </summary>
internal sealed class FailoverPoints
{
    private const int TopicsMax = 1 << 16;

    private readonly ConcurrentDictionary<Guid, long?> _offsets = [];

    /// <summary>The id itself, or the last copied one if only the former source had that entry.</summary>
    public async ValueTask<RecordId> ResumeAfterAsync(RedisSession session, RedisStream stream, RecordId id)
    {
        // These sequence numbers make an id a point in time.
        if (id.Time == 0 || id.Offset is 0 or long.MaxValue
            || await FindAsync(session, stream) is not { } promotedAt || id.Offset < promotedAt)
        {
            return id;
        }

        // Clients add or subtract 1 to exclude or include an entry.
        var near = await stream.IdsOfAsync([new(id.Offset - 1), new(id.Offset), new(id.Offset + 1)]);
        if (Array.Exists(near, own => own.Time == id.Time))
        {
            return id;
        }

        // A lower id is from an earlier stream with this key, so its reader has not seen the copied entries either.
        var lastCopied = promotedAt == 0 ? RecordId.Min : await stream.IdOfAsync(new(promotedAt - 1));
        return id < lastCopied ? id : lastCopied;
    }

    private async ValueTask<long?> FindAsync(RedisSession session, RedisStream stream)
    {
        if (_offsets.TryGetValue(stream.TopicId, out var known) || session.Gateway.Broker.IsMirror(stream.Key.Topic))
        {
            return known;
        }

        // An unused topic can still become a mirror.
        var log = await stream.Log.DescribeAsync(session.Closing);
        if (log.EndOffset > 0)
        {
            if (_offsets.Count >= TopicsMax)
            {
                _offsets.Clear();
            }

            _offsets[stream.TopicId] = log.PromotionOffset;
        }

        return log.PromotionOffset;
    }
}
