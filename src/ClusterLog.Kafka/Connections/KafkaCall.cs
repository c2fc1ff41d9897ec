using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;

namespace ClusterLog.Kafka.Connections;

/// <summary>One service call. A Kafka request makes one for each of its items, because each has its own outcome and audit event.</summary>
internal sealed class KafkaCall : ServiceRequest
{
    private KafkaRequest _request;
    private LazySignal _done;
    private Action? _onDone;

    public KafkaCall(KafkaRequest request)
        : base(request.Connection.Caller, request.Connection.Services)
    {
        (_request, StartedAt) = (request, Services.Time.GetTimestamp());
    }

    public override string ApiName => _request.Api.Name;

    public override bool ReadsMarkers => true;

    /// <summary>Completes when the call has succeeded or failed. It never throws.</summary>
    public Task Done => _done.WaitAsync(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsDone => _done.IsSet;

    public ErrorCode Code { get; private set; }

    public string? Message { get; private set; }

    public int RetryAfterMs { get; private set; }

    public ProduceResult Produced { get; private set; }

    /// <summary>The records for which a batch was refused, by index, if they are known.</summary>
    public IReadOnlyList<int> InvalidRecords { get; set; } = [];

    /// <summary>Valid until the call is released.</summary>
    public IReadOnlyList<FetchedPartition> Fetched { get; private set; } = [];

    /// <summary>A call from the connection's pool, for a quota check or a batch.</summary>
    /// <param name="onDone">Runs on the thread that ends the call.</param>
    public static KafkaCall Rent(KafkaRequest request, Action? onDone = null)
    {
        var call = request.Connection.SpareCalls.Take() ?? new(request);
        call._request = request;
        call._onDone = onDone;
        call.StartedAt = request.Services.Time.GetTimestamp();
        return call;
    }

    /// <summary>Pools a rented call, unless it has failed. Nobody may use it afterwards.</summary>
    public void Return()
    {
        if (Code != ErrorCode.None)
        {
            return;
        }

        var pool = _request.Connection.SpareCalls;
        _request = null!;
        _onDone = null;
        _done = default;
        Produced = default;
        IsUnacknowledged = false;
        pool.Add(this);
    }

    public override void Weigh(long bytes) => _request.Weigh(bytes);

    public override void Shelve()
    {
        // Responses leave in request order, so a held batch keeps its place in the window.
    }

    public override void Complete(in ProduceResult result)
    {
        Produced = result;
        Complete();
    }

    public override void Complete(IReadOnlyList<FetchedPartition> partitions)
    {
        Fetched = partitions;
        Complete();
    }

    public void Complete()
    {
        Ended(Code);
        _request.Waited += Waited;
        _done.Set();
        _onDone?.Invoke();
    }

    public override void Fail(ErrorCode code, string message, int retryAfterMs = 0, (ReplicaId Replica, Term Term) leader = default)
    {
        Code = code;
        Message = _request.LimitMessage(code, PrintableText.ForError(message));
        RetryAfterMs = retryAfterMs;
        if (!Caller.Closed.IsCancellationRequested)
        {
            Services.Metrics.RequestFailed(ApiName, code.ToString());
            Services.Logger.RequestRefused(ApiName, (uint)_request.CorrelationId, _request.Connection.Name, code, message);
        }

        Complete();
    }

    protected override void LogFault(Exception exception) =>
        Services.Logger.RequestFaulted(ApiName, (uint)_request.CorrelationId, _request.Connection.Name, exception);
}
