using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Redis.Sessions;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Redis.Streams;

/// <summary>An existing stream, as one connection's user sees it. Converts between ids and offsets.</summary>
internal sealed class RedisStream(RedisSession session, StreamKey key, Guid topicId)
{
    /// <summary>The time in the id of a pending entry that was trimmed so long ago that its own is forgotten.</summary>
    private const long ForgottenTime = 1;

    /// <summary>A lookup takes many times the memory of its ids, and a command can have a million.</summary>
    private const int IdsPerLookup = 10_000;

    private readonly IdCache _cache = session.Gateway.Services.GetRequiredService<IdCache>();

    public StreamKey Key => key;

    public Guid TopicId => topicId;

    public RecordLog Log { get; } = session.Lease.Client.GetLog(key.Topic, 0, topicId);

    public void Remember(IEnumerable<RecordId?> ids) => _cache.Add(topicId, ids);

    /// <summary>The ids of offsets that have or had an entry.</summary>
    public async ValueTask<RecordId[]> IdsOfAsync(IEnumerable<Offset> offsets)
    {
        long[] values = [.. offsets.Select(static offset => offset.Value)];
        return [.. (await LookUpAsync(values)).Select((id, i) => id ?? new(ForgottenTime, values[i]))];
    }

    public async ValueTask<RecordId> IdOfAsync(Offset offset) => (await IdsOfAsync([offset]))[0];

    /// <inheritdoc cref="FailoverPoints.ResumeAfterAsync"/>
    public ValueTask<RecordId> ResumeAfterAsync(RecordId id) =>
        session.Gateway.Services.GetRequiredService<FailoverPoints>().ResumeAfterAsync(session, this, id);

    /// <summary>
    /// The offsets of ids. It leaves out an id whose offset has another time, such as one from an earlier stream with
    /// this key, which would otherwise acknowledge the wrong entry.
    /// </summary>
    public async ValueTask<Offset[]> OffsetsOfAsync(RecordId[] ids)
    {
        var offsets = new List<Offset>(ids.Length);
        foreach (var part in ids.Chunk(IdsPerLookup))
        {
            var known = await LookUpAsync(Array.ConvertAll(part, static id => id.Offset));
            var valid = part.Where((id, i) => id.Time > 0 && (known[i] ?? id) == id);
            offsets.AddRange(valid.Select(static id => new Offset(id.Offset)));
        }

        return [.. offsets];
    }

    /// <summary>The first offset at or after a bound. It may be trimmed, because such entries stay pending.</summary>
    public async ValueTask<Offset> FirstOffsetAsync(IdBound start)
    {
        var id = start.Id;
        if (id.Time == 0 || id == RecordId.Max)
        {
            return new(id.Time == 0 ? 0 : long.MaxValue);
        }

        var own = id.Offset + (start.IsExclusive && id.Offset < long.MaxValue ? 1 : 0);
        if ((await LookUpAsync([id.Offset]))[0] == id)
        {
            return new(own);
        }

        var found = await Log.FindOffsetAsync(start.AsStart, session.Closing);
        var isTrimmed = own < found && found <= (await Log.DescribeAsync(session.Closing)).FirstOffset;
        return new(isTrimmed ? own : found);
    }

    private async ValueTask<RecordId?[]> LookUpAsync(long[] offsets)
    {
        var ids = _cache.Find(topicId, offsets);
        long[] missing = [.. offsets.Where((_, i) => ids[i] is null)];
        if (missing.Length > 0)
        {
            var found = await Log.GetIdsAsync(missing, session.Closing);
            Remember(found);
            for (var (i, next) = (0, 0); i < ids.Length; i++)
            {
                ids[i] ??= found[next++];
            }
        }

        return ids;
    }
}
