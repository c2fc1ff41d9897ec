using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Threads;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Kafka.Connections;

/// <summary>One service call. A Kafka request makes one for each of its items, because each has its own outcome and audit event.</summary>
internal sealed class KafkaCall : ServiceRequest
{
    private readonly KafkaRequest _request;
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LoopSignal? _waiter;

    public KafkaCall(KafkaRequest request)
        : base(request.Connection.Caller, request.Connection.Services)
    {
        (_request, StartedAt) = (request, Services.Time.GetTimestamp());
    }

    public override string ApiName => _request.Api.Name;

    public override bool ReadsMarkers => true;

    /// <summary>Completes when the call has succeeded or failed. It never throws.</summary>
    public Task Done => _done.Task;

    public ErrorCode Code { get; private set; }

    public string? Message { get; private set; }

    public int RetryAfterMs { get; private set; }

    public ProduceResult Produced { get; private set; }

    /// <summary>The records for which a batch was refused, by index, if they are known.</summary>
    public IReadOnlyList<int> InvalidRecords { get; set; } = [];

    /// <summary>Valid until the call is released.</summary>
    public IReadOnlyList<FetchedPartition> Fetched { get; private set; } = [];

    /// <summary>
    /// Like <see cref="Done"/>, but continues on the completing thread once its turn has ended, which saves waking a
    /// pool thread. For one caller, which must not block.
    /// </summary>
    public ValueTask WaitInlineAsync()
    {
        if (Done.IsCompleted)
        {
            return ValueTask.CompletedTask;
        }

        // Both sides write and then read, behind full fences, so at least one of them sees the other.
        var waiter = new LoopSignal();
        Interlocked.Exchange(ref _waiter, waiter);
        return Done.IsCompleted ? ValueTask.CompletedTask : waiter.WaitAsync();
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
        _done.SetResult();
        if (Interlocked.Exchange(ref _waiter, null) is { } waiter && waiter.TryWake())
        {
            FollowUps.Add(waiter);
        }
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
