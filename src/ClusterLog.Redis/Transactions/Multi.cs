using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Transactions;

/// <summary>
/// The commands between MULTI and EXEC. All XADDs are stored atomically, and as early as the other commands allow.
/// Those run in order, and no write runs after the XADDs have failed. So an entry is never acknowledged or deleted
/// without the entries that replace it. A sequence that cannot run this way is refused while it is queued.
/// </summary>
internal sealed class Multi(RedisSession session) : IConnectionState
{
    private const int CommandOverheadBytes = 128;

    /// <summary>Their results and effects are the same before and after an XADD of the same transaction.</summary>
    private static readonly string[] Independent = ["xack", "xdel", "publish", "spublish"];

    /// <summary>A failure between one of these and an XADD would lose entries.</summary>
    private static readonly string[] Destructive = ["del", "unlink", "flushdb", "flushall"];

    private readonly AtomicAppends _appends = new(session);
    private readonly List<(Command Command, Arguments Arguments, StreamAppend? Append)> _queued = [];

    /// <summary>The keys that were used after the first XADD, by commands that later XADDs cannot overtake.</summary>
    private readonly HashSet<string> _observed = [];

    /// <summary>The index of the command before which the XADDs are stored.</summary>
    private int _appendsAt;
    private long _bytes;
    private bool _destroys;
    private bool _isAborted;

    public bool IsOpen { get; private set; }

    public void Open() => IsOpen = IsOpen ? throw new RedisException("ERR MULTI calls can not be nested") : true;

    /// <summary>Makes EXEC fail.</summary>
    public void Abort()
    {
        Clear();
        (IsOpen, _isAborted) = (true, true);
    }

    public void Clear()
    {
        session.Gateway.Budget.Add(-_bytes);
        _queued.Clear();
        _queued.TrimExcess();
        _observed.Clear();
        _appends.Clear();
        (IsOpen, _isAborted, _destroys, _appendsAt, _bytes) = (false, false, false, 0, 0);
    }

    public ValueTask QueueAsync(Command command, Arguments arguments)
    {
        if (command.Has(CommandTraits.NotInTransaction))
        {
            throw new RedisException("ERR Command not allowed inside a transaction");
        }

        if (!_isAborted)
        {
            var append = command.Name == "xadd" ? QueueAppend(arguments) : null;
            if (append is null)
            {
                NoteOrder(command, arguments);
            }

            _queued.Add((command, append is null ? arguments.Copy() : default, append));
            Reserve(arguments.Size + CommandOverheadBytes);
        }

        session.Reply.Simple("QUEUED");
        return default;
    }

    public async ValueTask ExecuteAsync()
    {
        try
        {
            session.IsExecuting = !_isAborted
                ? true
                : throw new RedisException("EXECABORT Transaction discarded because of previous errors.");
            session.Reply.Array(_queued.Count);
            session.KeepReply();
            for (var (index, hasFailed) = (0, false); index < _queued.Count; index++)
            {
                if (index == _appendsAt && !_appends.IsEmpty)
                {
                    await session.Deferred.FinishAsync();
                    hasFailed = !await _appends.TryStoreAsync();
                }

                await RunAsync(index, hasFailed);
                await session.SendPartAsync();
                session.KeepReply();
            }

            await session.Deferred.FinishAsync();
        }
        finally
        {
            session.IsExecuting = false;
            Clear();
        }
    }

    public ValueTask DisposeAsync()
    {
        Clear();
        return _appends.DisposeAsync();
    }

    private static RedisException NotAtomic(string reason) =>
        new($"ERR This transaction cannot be atomic: {reason}. Send the commands without MULTI");

    private async ValueTask RunAsync(int index, bool hasFailed)
    {
        var (command, arguments, append) = _queued[index];
        session.LastCommand = command;
        try
        {
            if (append is not null)
            {
                session.Defer(append);
                return;
            }

            if (hasFailed && (command.Has(CommandTraits.Writes) || Independent.Contains(command.Name)))
            {
                throw new RedisException("EXECABORT Not run, because the transaction's XADD has failed.");
            }

            await (command.Has(CommandTraits.Deferred) ? default : session.Deferred.FinishAsync());
            await command.Handler(session, arguments);
        }
        catch (Exception error) when (session.CanReplyWith(error))
        {
            await session.Deferred.RefuseAsync(error);
        }
    }

    private StreamAppend QueueAppend(Arguments arguments)
    {
        var (rule, firstField) = StreamAppend.Parse(arguments);
        var name = StreamNames.Read(arguments, 1);
        var append = _appends.Find(name) ?? new(session, StreamKey.Read(session, arguments, 1, AclOperation.Write));
        var obstacle = _destroys ? "it deletes keys and adds entries"
            : _observed.Contains(name) ? "another command uses the stream between two XADDs"
            : append.Count > 0 && !rule.Covers(append.Rule) ? "its XADDs to one stream have different options"
            : null;
        if (obstacle is not null)
        {
            throw NotAtomic(obstacle);
        }

        append.Add(arguments, rule, firstField);
        _appends.Include(append);
        return append;
    }

    private void NoteOrder(Command command, Arguments arguments)
    {
        _destroys |= Destructive.Contains(command.Name);
        if (Independent.Contains(command.Name) || !command.Has(CommandTraits.Reads | CommandTraits.Writes))
        {
            return;
        }

        if (_appends.IsEmpty)
        {
            _appendsAt = _queued.Count + 1;
            return;
        }

        // An expiry applies to the stream, however many entries it has, if an XADD has created it before.
        var (first, last) = command.Keys is (> 0, > 0) ? command.Keys : (1, arguments.Count - 1);
        var isExpiry = command.Name.Contains("expire", StringComparison.Ordinal);
        _observed.UnionWith(Enumerable.Range(first, last - first + 1)
            .Where(at => arguments[at].Length <= StreamNames.BytesMax)
            .Select(at => StreamNames.Read(arguments, at))
            .Where(name => !isExpiry || _appends.Find(name) is null));
    }

    private void Reserve(long bytes)
    {
        var (budget, bytesMax) = (session.Gateway.Budget, session.Gateway.Options.TransactionBytesMax);
        if (_bytes + bytes > bytesMax)
        {
            throw new RedisException($"ERR The transaction is larger than {bytesMax} bytes");
        }

        if (_bytes + bytes <= MemoryBudget.AllowanceBytes)
        {
            budget.Add(bytes);
        }
        else if (!budget.TryAdd(bytes))
        {
            throw new RedisException("OOM The broker holds too many large transactions. Try again.");
        }

        _bytes += bytes;
    }
}
