using System.Collections.Concurrent;
using System.Net;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Sessions;

/// <summary>
/// One connection, as its commands see it. They run one at a time. Other threads may push to the outbox, call
/// <see cref="Close"/>, and read the properties.
/// </summary>
internal sealed class RedisSession : IConnectionOwner, IAsyncDisposable
{
    /// <summary>A reply that is sent in parts waits while more than this is unsent.</summary>
    private const int PartBytesMax = 1 << 20;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _abandoned;
    private readonly ConcurrentDictionary<Type, IConnectionState> _states = new(concurrencyLevel: 1, capacity: 2);
    private Task _cancelled = Task.CompletedTask;
    private long _commandsBeforeInput;

    /// <summary>Where the current command's part of <see cref="Reply"/> starts.</summary>
    private int _keptLength;

    /// <param name="gateway">What the connections share.</param>
    /// <param name="ends">The socket's addresses.</param>
    /// <param name="uses">The connection's uses in the broker's registry.</param>
    /// <param name="disconnected">Cancelled when the socket has closed, which may be before its input is read.</param>
    public RedisSession(
        RedisGateway gateway,
        (IPEndPoint Peer, IPEndPoint Local) ends,
        RecentUses? uses,
        CancellationToken disconnected)
    {
        (Gateway, Ends, Uses, Id) = (gateway, ends, uses, gateway.NextId());
        Memory = new(gateway.Budget, CallerShares.OwnerOf(user: null, ends.Peer.Address));
        (Login, Outbox, Deferred) = (new(gateway, ends.Peer.Address, Memory), new(Memory), new(this));
        Entries = new(this);
        ConnectedAt = ActiveAt = gateway.Time.GetTimestamp();
        _abandoned = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, disconnected);
        gateway.Sessions[Id] = this;
    }

    public RedisGateway Gateway { get; }

    public long Id { get; }

    public (IPEndPoint Peer, IPEndPoint Local) Ends { get; }

    /// <summary>The client's address, as the broker's registry shows it.</summary>
    public string Address => Ends.Peer.Address.IsIPv4MappedToIPv6
        ? $"{Ends.Peer.Address.MapToIPv4()}:{Ends.Peer.Port}"
        : $"{Ends.Peer}";

    public RecentUses? Uses { get; }

    public Login Login { get; }

    /// <summary>The user's client. Commands with <see cref="CommandTraits.BeforeLogin"/> may have none.</summary>
    public ClientLease Lease => Login.Lease!;

    /// <summary>The current command's reply. It moves to the outbox when the handler returns.</summary>
    public RespWriter Reply { get; } = new();

    public ConnectionMemory Memory { get; }

    public HeldEntries Entries { get; }

    public Outbox Outbox { get; }

    public bool IsResp3 => Reply.IsResp3;

    /// <summary>Whether a part of the current reply has left, so that an error can no longer replace it.</summary>
    public bool IsInsideReply { get; private set; }

    public DeferredReplies Deferred { get; }

    public GivenNames Names { get; } = new();

    /// <summary>As <see cref="Names"/>, for groups. A denial keeps their stored names, which ACLs match.</summary>
    public GivenNames GroupNames { get; } = new();

    /// <summary>Whether EXEC runs the current command, which then must not block.</summary>
    public bool IsExecuting { get; set; }

    /// <summary>Whether a blocking read has fixed its position, and has no result yet.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>For WAIT.</summary>
    public string? LastWrittenTopic { get; set; }

    /// <summary>The numbers of its subscriptions. With any, a RESP2 connection may send only a few commands.</summary>
    public (int Channels, int Patterns, int Shards) Subscriptions { get; set; }

    public bool IsSubscribedInResp2 => !IsResp3 && Subscriptions != default;

    public string Name { get; set; } = "";

    public (string Name, string Version) Library { get; set; } = ("", "");

    public long ConnectedAt { get; }

    /// <summary>The timestamp of the last input.</summary>
    public long ActiveAt
    {
        get;
        set
        {
            field = value;
            _commandsBeforeInput = CommandNumber - Deferred.Count;
        }
    }

    /// <summary>Whether the current command has had to wait for others of its connection.</summary>
    public bool IsPipelined => CommandNumber > _commandsBeforeInput + 1;

    public Command? LastCommand { get; set; }

    /// <summary>Counts the commands that were received, including the current one.</summary>
    public long CommandNumber { get; set; }

    /// <summary>Set by QUIT: the connection closes after the reply.</summary>
    public bool IsQuitting { get; set; }

    /// <summary>Cancelled when the broker closes the connection. After a disconnect, writes still finish.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>Cancelled by <see cref="Closing"/> and by a disconnect. Reads use it.</summary>
    public CancellationToken Abandoned => _abandoned.Token;

    public string? CloseReason { get; private set; }

    public ClientIdentity? Identity =>
        Login.Lease is { } lease ? new(lease.User, Name, $"{Library.Name} {Library.Version}".Trim()) : null;

    public IEnumerable<ResourceUse> OpenUses => _states.SelectMany(static state => state.Value.OpenUses);

    /// <summary>What a family of commands keeps for this connection, created on first use.</summary>
    public T GetState<T>(Func<RedisSession, T> create)
        where T : class, IConnectionState => FindState<T>() ?? (T)(_states[typeof(T)] = create(this));

    public T? FindState<T>()
        where T : class, IConnectionState => _states.TryGetValue(typeof(T), out var state) ? (T)state : null;

    /// <summary>Disposes all states.</summary>
    public async ValueTask ClearStatesAsync()
    {
        foreach (var (type, state) in _states)
        {
            _states.TryRemove(type, out _);
            await state.DisposeAsync();
        }

        Subscriptions = default;
    }

    /// <summary>Owes the current command's reply. See <see cref="CommandTraits.Deferred"/>.</summary>
    public void Defer(IDeferredReply reply) => Deferred.Add(reply);

    /// <summary>Moves <see cref="Reply"/> to the outbox, so that later pushes follow it.</summary>
    public void EndReply()
    {
        Outbox.Add(Reply.Written);
        Reply.Truncate(0);
        Names.Clear();
        GroupNames.Clear();
        KeepReply();
    }

    /// <summary>Ends one command's reply without sending it, so that an error replaces only what follows.</summary>
    public void KeepReply() => (_keptLength, IsInsideReply) = (Reply.Length, false);

    public void DiscardReply() => Reply.Truncate(_keptLength);

    /// <summary>If not, the error closes the connection.</summary>
    public bool CanReplyWith(Exception error) => !IsInsideReply && RedisException.ReplyTo(error) is not null;

    public void WriteError(Exception error)
    {
        var message = RedisException.ReplyTo(error)!;
        if (error is not ClusterLogException { Code: ErrorCode.AccessDenied })
        {
            message = GroupNames.Show(message);
        }

        message = Names.Show(message);
        Reply.Error(message);
        Gateway.Broker.CountRedisError(message.Split(' ', 2)[0]);
    }

    /// <summary>Sends a part of a long reply and waits for the client. A later error closes the connection.</summary>
    public async ValueTask SendPartAsync()
    {
        if (Reply.Length < MemoryBudget.AllowanceBytes)
        {
            return;
        }

        Outbox.Add(Reply.Written, isPartial: true);
        Reply.Truncate(0);
        (_keptLength, IsInsideReply) = (0, true);
        await Outbox.KeepPaceAsync(PartBytesMax, Gateway.Time, Closing);
        await Outbox.DrainAsync(
            Gateway.Budget.IsTight ? MemoryBudget.AllowanceBytes : Gateway.Options.UnsentBytesMax, Closing);
    }

    /// <summary>Begins to close the connection. The first reason counts.</summary>
    public void Close(string reason)
    {
        lock (_gate)
        {
            if (CloseReason is null)
            {
                CloseReason = reason;
                _cancelled = _closing.CancelAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        Close("the connection has ended");
        Gateway.Sessions.TryRemove(Id, out _);
        await _cancelled;
        await ClearStatesAsync();
        Login.Dispose();
        Outbox.Dispose();
        Reply.Dispose();
        _abandoned.Dispose();
        _closing.Dispose();
    }
}
