using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>One XREAD. While it blocks, its streams may be created, deleted and created again.</summary>
internal sealed class StreamRead(RedisSession session, ReadOptions options, StreamKey[] keys)
{
    /// <summary>A blocked read starts again after this time, so that the connection's uses stay listed.</summary>
    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(30);

    private readonly long _startedAt = session.Gateway.Time.GetTimestamp();
    private readonly RedisStream?[] _streams = new RedisStream?[keys.Length];

    /// <summary>The id after which each stream is read; null until <c>$</c> is resolved.</summary>
    private readonly RecordId?[] _after = new RecordId?[keys.Length];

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
        }

        List<(RedisStream Stream, RecordPage Page)>? found = null;
        for (var attempt = 1; found is null || (found.Count == 0 && Left > TimeSpan.Zero); attempt++)
        {
            try
            {
                await Task.WhenAll(keys.Select((_, index) => FindAsync(index)));
                (found, attempt) = (await ReadAsync(), 0);
            }
            catch (ClusterLogException error) when (StreamLookup.IsGone(error) && attempt < StreamLookup.AttemptsMax)
            {
                await session.CatchUpAsync(attempt);
            }
        }

        if (blocks && found.Count == 0)
        {
            fromEnd.ForEach(index => timedOut.Remember(keys[index].Topic, _after[index]!.Value));
        }

        ReadOptions.WriteHeader(session.Reply, found.Count);
        foreach (var (stream, page) in found)
        {
            ReadOptions.WriteKey(session.Reply, stream.Key);
            await EntryRange.WriteAsync(session, stream.Log, page);
        }
    }

    private async Task FindAsync(int index)
    {
        var stream = _streams[index] = await session.FindAsync(keys[index]);
        if (stream is not null && _after[index] is { } given)
        {
            _after[index] = await stream.ResumeAfterAsync(given);
        }

        _after[index] ??= stream is null ? RecordId.Min : (await stream.Log.DescribeAsync(session.Closing)).LastId;
        if (stream is not null)
        {
            session.Uses?.Record(ResourceUse.Consumer(stream.Key.Topic));
        }
    }

    /// <summary>Returns the streams that have entries, or none if the wait ends or a stream appears or goes.</summary>
    private async Task<List<(RedisStream, RecordPage)>> ReadAsync()
    {
        var existing = Enumerable.Range(0, keys.Length).Where(index => _streams[index] is not null).ToList();
        var range = new RecordRange { CountMax = options.CountMax, PageBytesMax = options.BytesPerStream };
        var reads = existing.ConvertAll(at => (_streams[at]!.Log, range with { From = _after[at]!.Value.Next() }));
        var wait = TimeSpan.FromTicks(Math.Clamp(Left.Ticks, 0, RoundMax.Ticks));
        using var done = CancellationTokenSource.CreateLinkedTokenSource(
            options.Wait > TimeSpan.Zero ? session.Abandoned : session.Closing);
        var watching = wait > TimeSpan.Zero ? CancelOnChangeAsync(done) : Task.CompletedTask;
        try
        {
            await (reads.Count == 0 ? Task.Delay(wait, session.Gateway.Time, done.Token) : Task.CompletedTask);
            var pages = await session.Lease.Client.ReadLogsAsync(reads, wait, done.Token);
            var all = existing.Select(at => _streams[at]!).Zip(pages);
            return [.. all.Where(static one => one.Second.Records.Count > 0)];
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
}
