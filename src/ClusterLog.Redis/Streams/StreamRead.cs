using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Redis.Streams;

/// <summary>One XREAD. While it blocks, its streams may be created, deleted and created again.</summary>
internal sealed class StreamRead(RedisSession session, ReadOptions options, StreamKey[] keys)
{
    /// <summary>A blocked read starts again after this time, so that the connection's uses stay listed.</summary>
    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(30);

    private readonly long _startedAt = session.Gateway.Time.GetTimestamp();
    private readonly EndLookups _ends = session.Gateway.Services.GetRequiredService<EndLookups>();
    private readonly Dictionary<string, EndLookups.Lookup> _lookups = [];

    /// <summary>The indexes of each stream's keys. A command may name a stream more than once.</summary>
    private readonly ILookup<string, int> _indexes = Enumerable.Range(0, keys.Length).ToLookup(at => keys[at].Topic);

    private readonly RedisStream?[] _streams = new RedisStream?[keys.Length];

    /// <summary>The id after which each stream is read; null until <c>$</c> is resolved.</summary>
    private readonly RecordId?[] _after = new RecordId?[keys.Length];

    private long ArrivedAt => session.IsPipelined ? _startedAt : session.ActiveAt;

    private TimeSpan Left => options.Wait - session.Gateway.Time.GetElapsedTime(_startedAt);

    public static ValueTask RunAsync(RedisSession session, Arguments arguments)
    {
        var options = ReadOptions.Parse(session, arguments, isGroup: false);
        var keys = Enumerable.Range(options.FirstKey, options.Streams)
            .Select(at => StreamKey.Read(session, arguments, at, AclOperation.Read));
        var read = new StreamRead(session, options, [.. keys]);
        for (var i = 0; i < options.Streams; i++)
        {
            read._after[i] = arguments[options.FirstKey + options.Streams + i] switch
            {
                [(byte)'$'] => null,
                [(byte)'>'] => throw new RedisException(
                    "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> "
                    + "option."),
                var id => StreamIds.Parse(id),
            };
        }

        return read.RunAsync();
    }

    private async ValueTask RunAsync()
    {
        var fromEnd = Enumerable.Range(0, keys.Length).Where(index => _after[index] is null).ToList();
        var timedOut = session.GetState(static session => new TimedOutRead(session));
        var blocks = options.Wait > TimeSpan.Zero;
        if (blocks)
        {
            fromEnd.ForEach(index => _after[index] = timedOut.Find(keys[index].Topic));
            foreach (var stream in _indexes.Where(stream => stream.Any(index => _after[index] is null)))
            {
                _lookups[stream.Key] = _ends.Open(stream.Key, ArrivedAt);
            }
        }

        Dictionary<int, RecordPage> pages;
        try
        {
            pages = await WaitForEntriesAsync();
        }
        finally
        {
            session.IsBlocked = false;
            foreach (var lookup in _lookups.Values)
            {
                _ends.Close(lookup);
            }
        }

        if (blocks && pages.Count == 0)
        {
            fromEnd.ForEach(index => timedOut.Remember(keys[index].Topic, _after[index]!.Value));
        }

        await WriteAsync(pages);
    }

    private async Task<Dictionary<int, RecordPage>> WaitForEntriesAsync()
    {
        Dictionary<int, RecordPage>? found = null;
        for (var attempt = 1; found is null || (found.Count == 0 && Left > TimeSpan.Zero); attempt++)
        {
            try
            {
                await Task.WhenAll(_indexes.Select(FindAsync));
                session.IsBlocked = options.Wait > TimeSpan.Zero;
                (found, attempt) = (await ReadAsync(), 0);
            }
            catch (ClusterLogException error) when (StreamLookup.IsGone(error) && attempt < StreamLookup.AttemptsMax)
            {
                await session.CatchUpAsync(attempt);
            }
        }

        return found;
    }

    private async Task FindAsync(IEnumerable<int> indexes)
    {
        var key = keys[indexes.First()];
        var stream = await session.FindAsync(key);
        RecordId? end = null;
        foreach (var index in indexes)
        {
            _streams[index] = stream;
            if (_after[index] is not { } given)
            {
                end ??= await FindEndAsync(key, stream);
                _after[index] = end;
            }
            else if (stream is not null)
            {
                _after[index] = await stream.ResumeAfterAsync(given);
            }
        }

        if (stream is not null)
        {
            session.Uses?.Record(ResourceUse.Consumer(key.Topic));
        }
    }

    private async Task<RecordId> FindEndAsync(StreamKey key, RedisStream? stream)
    {
        var end = stream is null ? RecordId.Min : (await stream.Log.DescribeAsync(session.Closing)).LastId;
        if (!_lookups.TryGetValue(key.Topic, out var lookup))
        {
            return end;
        }

        _ends.Close(lookup);
        var time = session.Gateway.Time;
        end = ArrivalPoint.Find(end, time.GetUtcNow(), time.GetElapsedTime(ArrivedAt));
        return await lookup.ExcludeLaterWritesAsync(end, time, session.Abandoned);
    }

    /// <summary>
    /// Reads each stream once, from its lowest id. Returns the pages that have entries by the index of their key, or
    /// none if the wait ends or a stream appears or goes.
    /// </summary>
    private async Task<Dictionary<int, RecordPage>> ReadAsync()
    {
        var existing = _indexes.Select(stream => stream.MinBy(index => _after[index]))
            .Where(index => _streams[index] is not null)
            .ToList();
        var allowance = session.Entries.NewAllowance();
        var reads = existing.ConvertAll(index => (_streams[index]!.Log, RangeOf(index) with { Allowance = allowance }));
        var wait = TimeSpan.FromTicks(Math.Clamp(Left.Ticks, 0, RoundMax.Ticks));
        using var done = CancellationTokenSource.CreateLinkedTokenSource(
            options.Wait > TimeSpan.Zero ? session.Abandoned : session.Closing);
        var watching = wait > TimeSpan.Zero ? CancelOnChangeAsync(done) : Task.CompletedTask;
        try
        {
            await (reads.Count == 0 ? Task.Delay(wait, session.Gateway.Time, done.Token) : Task.CompletedTask);
            var pages = await session.Lease.Client.ReadLogsAsync(reads, wait, done.Token);
            return existing.Zip(pages)
                .Where(static one => one.Second.Records.Count > 0 || one.Second.Rest is not null)
                .ToDictionary();
        }
        catch (OperationCanceledException) when (!session.Abandoned.IsCancellationRequested)
        {
            return [];
        }
        finally
        {
            await done.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CancelOnChangeAsync(CancellationTokenSource reading)
    {
        var broker = session.Gateway.Broker;
        for (var version = broker.Version; !keys.Where(HasChanged).Any(); version = broker.Version)
        {
            await broker.WaitForChangeAsync(version, reading.Token);
        }

        await reading.CancelAsync();

        bool HasChanged(StreamKey key, int index) => broker.FindTopic(key.Topic)?.Id != _streams[index]?.TopicId;
    }

    /// <summary>A stream's repeats are read only at their turn, so that they do not multiply the memory.</summary>
    private async Task WriteAsync(Dictionary<int, RecordPage> pages)
    {
        List<int> answered = [.. pages.Keys];
        foreach (var read in pages.Keys.Where(index => _indexes[keys[index].Topic].Count() > 1))
        {
            var lastEntry = new RecordRange { CountMax = 1, IsReverse = true };
            var tail = await _streams[read]!.Log.ReadPageAsync(lastEntry, session.Closing);
            var lastId = tail.Records is [var last] ? last.Id : RecordId.Min;
            answered.AddRange(_indexes[keys[read].Topic].Where(index => index != read && _after[index] < lastId));
        }

        ReadOptions.WriteHeader(session.Reply, answered.Count);
        foreach (var index in answered.Order())
        {
            var log = _streams[index]!.Log;
            var page = pages.GetValueOrDefault(index)
                ?? await session.Entries.ReadPageAsync(log, RangeOf(index), session.Abandoned);
            ReadOptions.WriteKey(session.Reply, keys[index]);
            await EntryRange.WriteAsync(session, log, page);
            if (!pages.ContainsKey(index))
            {
                session.Entries.Add(-HeldEntries.SizeOf(page));
            }
        }
    }

    private RecordRange RangeOf(int index) => new()
    {
        From = _after[index]!.Value.Next(),
        CountMax = options.CountMax,
        PageBytesMax = options.BytesPerStream,
    };
}
