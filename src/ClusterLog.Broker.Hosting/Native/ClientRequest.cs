using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>
/// One request from its frame to its reply. Holds its place in the connection's window until the reply is written.
/// Answered exactly once, by any thread. A produce or a fetch is not touched after that, but by the writer of its reply:
/// the object is used again, for a later request of the same connection.
/// </summary>
internal sealed class ClientRequest : ServiceRequest
{
    private ProduceReply? _produced;
    private SuccessReply<FetchResponse>? _fetched;
    private long _windowBytes;
    private bool _isToBeReused;

    public ClientRequest(ClientConnection connection, in RequestHeader header, long startedAt)
        : base(connection.Caller, connection.Services)
    {
        Connection = connection;
        Begin(header, startedAt);
    }

    /// <summary>The same for all requests that this object is used for.</summary>
    public ClientConnection Connection { get; }

    public RequestHeader Header { get; private set; }

    public uint CorrelationId => Header.CorrelationId;

    // Metrics and logs count a batch as Produce, however it was framed.
    public override string ApiName =>
        ApiRegistry.Find(Header.Api == ApiKey.ProduceMany ? ApiKey.Produce : Header.Api)?.Name ?? "unknown";

    public override bool ReadsForBackup => Header.Api == ApiKey.ExportRecords;

    public override bool ReadsForLink => Header.Api == ApiKey.FetchSource;

    /// <summary>What the request holds of its connection's window, in bytes.</summary>
    public long WindowBytes => _windowBytes;

    /// <summary>A spare one of the connection's, or else a new one.</summary>
    public static ClientRequest Of(ClientConnection connection, in RequestHeader header, long startedAt)
    {
        var spare = connection.SpareRequests.Take();
        spare?.Begin(header, startedAt);
        return spare ?? new ClientRequest(connection, header, startedAt);
    }

    /// <summary>Makes the request weigh in its connection's window until its reply is written.</summary>
    public override void Weigh(long bytes)
    {
        _windowBytes += bytes;
        Connection.Window.AddBytes(bytes);
    }

    /// <summary>Whether it takes no room in its connection's window any more.</summary>
    public bool IsShelved { get; private set; }

    /// <summary>
    /// It waits for something that later requests of the same connection may bring about, as workers' do: they must not wait for
    /// it. Before it is answered; to repeat it does nothing.
    /// </summary>
    public override void Shelve()
    {
        if (!IsShelved)
        {
            IsShelved = true;
            Connection.Window.Shelve(_windowBytes);
            _windowBytes = 0;
        }
    }

    public override void Release()
    {
        _fetched?.Response = default;
        FindProducedIds = null;
        base.Release();
    }

    /// <summary>It has been released and has left the window: the caller is the last who had it.</summary>
    public void GiveBack()
    {
        if (Interlocked.Exchange(ref _isToBeReused, false))
        {
            Connection.SpareRequests.Add(this);
        }
    }

    public override void Complete(in ProduceResult result)
    {
        _produced ??= new(this);
        _produced.Response = new(result.BaseOffset, result.Duplicate)
        {
            Backlog = result.Backlog,
            Offsets = result.Offsets,
            IdTimes = result.IdTimes ?? [],
            Partitions = result.Partitions ?? [],
        };
        SucceedWith(_produced);
    }

    public override void Complete(IReadOnlyList<FetchedPartition> partitions)
    {
        if (ReadsForLink)
        {
            Succeed(ToSourceResponse(partitions));
            return;
        }

        _fetched ??= new(this, default);
        _fetched.Response = new(partitions);
        SucceedWith(_fetched);
    }

    private static FetchSourceResponse ToSourceResponse(IReadOnlyList<FetchedPartition> partitions) => new(
    [
        .. partitions.Select(static one => new SourceFetchResult(
            new(one.Error, one.LogStart, Math.Max(one.LogStart, one.StableOffset), one.HighWatermark),
            one.History,
            one.Mark,
            one.TombstoneHorizon,
            one.Batches)
        {
            Transactions = one.Transactions,
        }),
    ]);

    public void Succeed<TResponse>(TResponse response)
        where TResponse : IWireFields<TResponse> => SucceedWith(new SuccessReply<TResponse>(this, response));

    /// <summary>The same with a reply to this request that is there already.</summary>
    public void SucceedWith(Reply reply)
    {
        End(ErrorCode.None, string.Empty);
        Connection.Replies.Add(reply);
    }

    /// <param name="leader">Who takes such requests, where another broker does and it is known.</param>
    public override void Fail(ErrorCode code, string message, int retryAfterMs = 0, (ReplicaId Replica, Term Term) leader = default)
    {
        // Each client that leaves has a request that waits for news: nothing has failed then.
        if (code != ErrorCode.ShuttingDown || !Connection.Closed.IsCancellationRequested)
        {
            Connection.Services.Metrics.RequestFailed(ApiName, code.ToString());
        }

        if (Connection.Services.Logger.IsEnabled(LogLevel.Debug))
        {
            Connection.Services.Logger.RequestRefused(ApiName, CorrelationId, Connection.Name, code, message);
        }

        End(code, message);
        var hint = Services.OtherBroker(leader.Replica) is { } other && Caller.Advertise(other) is var broker
            ? new LeaderHint(broker.BrokerId, leader.Term.Value, broker.ClientHost, broker.ClientPort)
            : null;
        Connection.Replies.Add(new ErrorReply(this, code, message, retryAfterMs, hint));
    }

    protected override void LogFault(Exception exception) => Services.Logger.RequestFaulted(ApiName, CorrelationId, Connection.Name, exception);

    private void Begin(in RequestHeader header, long startedAt)
    {
        (Header, StartedAt, IsShelved) = (header, startedAt, false);
        _windowBytes = 0;
        _isToBeReused = header.Api is ApiKey.Produce or ApiKey.ProduceMany or ApiKey.Fetch;
        Span = RequestTracing.Start(header, Connection.Services.Options.BrokerId);
    }

    private void End(ErrorCode code, string message)
    {
        Ended(code);
        Connection.Services.Metrics.RequestEnded(ApiName, Connection.Services.Time.GetElapsedTime(StartedAt) - Waited);
        if (Span is not null)
        {
            RequestTracing.End(Span, code, message);
        }
    }
}
