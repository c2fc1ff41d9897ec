using ClusterLog.Client;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// A connection's pipelined XADD, XACK and XDEL commands, which run at the same time. A command whose result would
/// depend on their order first finishes the batch.
/// </summary>
internal sealed class WriteBatch(RedisSession session) : IConnectionState
{
    private const int RequestsMax = 256;

    /// <summary>A control character grows sixfold in JSON.</summary>
    private const long GrowthMax = 6;

    private readonly Dictionary<string, StreamAppend> _appends = [];
    private readonly HashSet<int> _named = [];
    private (byte[] Key, StreamAppend Append)? _last;
    private long _number;
    private int _requests;
    private bool _trims;
    private bool _hides;

    public static WriteBatch Of(RedisSession session)
    {
        var batch = session.GetState(static session => new WriteBatch(session));
        if (session.Deferred.Batch != batch._number)
        {
            batch.Clear();
        }

        return batch;
    }

    public async ValueTask AddAsync(Arguments arguments)
    {
        var (rule, firstField) = StreamAppend.Parse(arguments);
        var append = Find(arguments);
        var fits = append is null
            ? _requests < RequestsMax
            : rule.Covers(append.Rule) && append.Bytes + (GrowthMax * arguments.Size) <= StreamAppend.BatchBytesMax;
        if (!fits || (rule.Trims && _hides))
        {
            await FinishAsync();
            append = null;
        }

        append ??= new(session, StreamKey.Read(session, arguments, 1, AclOperation.Write));
        append.Add(arguments, rule, firstField);
        if (append.Count == 1)
        {
            (_appends[append.Key.Name], _last) = (append, (arguments[1].ToArray(), append));
            _requests++;
        }

        _trims |= rule.Trims;
        session.Defer(append);
    }

    /// <summary>
    /// Adds a command whose reply is a count. It runs after the XADDs before it, so that a crash cannot keep an
    /// acknowledgement and lose the entry that the client has sent first.
    /// </summary>
    /// <param name="run">Runs the command.</param>
    /// <param name="words">The command, which ends with ids.</param>
    /// <param name="firstId">The index of the first id.</param>
    /// <param name="hides">Whether it deletes entries.</param>
    public async ValueTask AddAsync(Func<Task<long>> run, Arguments words, int firstId, bool hides)
    {
        // Of two commands that name an entry, the first has to count it.
        var named = HashIds(words, firstId);
        if (_requests >= RequestsMax || (hides && _trims) || _named.Overlaps(named))
        {
            await FinishAsync();
        }

        _named.UnionWith(named);
        _requests++;
        _hides |= hides;
        session.Defer(new CountReply(run, [.. _appends.Values]));
    }

    public ValueTask DisposeAsync() => default;

    /// <summary>Hashes each id together with the key and group before the ids.</summary>
    private static int[] HashIds(Arguments words, int firstId)
    {
        var (scope, hashes) = (default(HashCode), new int[words.Count - firstId]);
        for (var at = 1; at < firstId; at++)
        {
            scope.AddBytes(words[at]);
        }

        for (var i = 0; i < hashes.Length; i++)
        {
            var hash = scope;
            hash.AddBytes(words[firstId + i]);
            hashes[i] = hash.ToHashCode();
        }

        return hashes;
    }

    private StreamAppend? Find(Arguments arguments) => _last is var (key, append) && arguments[1].SequenceEqual(key)
        ? append
        : _appends.GetValueOrDefault(StreamNames.Read(arguments, 1));

    private async ValueTask FinishAsync()
    {
        await session.Deferred.FinishAsync();
        Clear();
    }

    private void Clear()
    {
        _appends.Clear();
        _named.Clear();
        _named.TrimExcess(RequestsMax);
        (_number, _last, _requests, _trims, _hides) = (session.Deferred.Batch, null, 0, false, false);
    }

    private sealed class CountReply(Func<Task<long>> run, StreamAppend[] earlier) : IDeferredReply
    {
        private Task<long>? _count;

        public void Start() => _count = RunAsync();

        public async ValueTask WriteAsync(RespWriter reply) => reply.Integer(await _count!);

        private async Task<long> RunAsync()
        {
            Task appending = Task.WhenAll(earlier.Select(static append => append.Outcome!));
            await appending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                return await run();
            }
            catch (ClusterLogException error) when (StreamLookup.IsGone(error))
            {
                return 0;
            }
        }
    }
}
