using System.Diagnostics;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Threads;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services;

/// <summary>
/// The first argument of every service call: the caller, and the memory that the result occupies. Each protocol derives its own.
/// Most services return a result or throw <see cref="BrokerException"/>. Produce and fetch call Complete or Fail instead, so that
/// they allocate no task.
/// </summary>
internal abstract class ServiceRequest(Caller caller, ClientServices services)
{
    /// <summary>What a client is told to wait when replies hold as many bytes as they may.</summary>
    private const int BusyRetryMs = 50;

    /// <summary>Short enough for the client not to time out.</summary>
    private static readonly TimeSpan LargeWaitMax = TimeSpan.FromSeconds(5);

    private long _heldBytes;
    private long _largeBytes;
    private IDisposable? _held;
    private (string Resource, string Detail, bool CountsRepeats)? _change;

    public Caller Caller => caller;

    public Authorizer Access => new(this);

    public ClientServices Services => services;

    /// <summary>The name in metrics and logs.</summary>
    public abstract string ApiName { get; }

    /// <summary>Whether the protocol sends no reply, so that the caller cannot resend what is refused.</summary>
    public bool IsUnacknowledged { get; set; }

    private bool IsDisconnected => caller.Closed.IsCancellationRequested && !services.IsStopping;

    /// <summary>Whether fetches and the latest offset include open and aborted transactions.</summary>
    public bool ReadsUncommitted { get; set; }

    /// <summary>The Kafka share group as which the caller consumes. Its rights cover its subscriptions.</summary>
    public string? ShareGroup { get; set; }

    /// <summary>Whether fetches return transaction markers, for the protocol to translate, instead of holes.</summary>
    public virtual bool ReadsMarkers => false;

    /// <summary>Whether a fetch may be redirected to a broker; null for any.</summary>
    public Func<int, bool>? CanReach { get; init; }

    /// <summary>Whether a fetch includes open transactions, and the deleted records that a backup holds.</summary>
    public virtual bool ReadsForBackup => false;

    /// <summary>Whether a fetch checks marks, and includes the records that are kept only for workers.</summary>
    public virtual bool ReadsForLink => false;

    /// <summary>Whether Kafka batches must be converted. Backups hold only the native format.</summary>
    public bool NeedsNativeBatches => !caller.ReadsKafkaBatches || ReadsForBackup;

    /// <summary>The time stamp at which its frame was complete.</summary>
    public long StartedAt { get; protected set; }

    /// <summary>What answers it, where it is a produce request.</summary>
    public ProduceReply ProduceReply => field ??= new ProduceReply(this);

    /// <summary>Set if a producer wants record ids. Finds the times of those that are not in memory.</summary>
    public Func<ClientServices, PartitionInfo, long[], Task<long[]>>? FindProducedIds { get; set; }

    /// <summary>Its span in the trace that it names; null where there is none.</summary>
    public Activity? Span { get; protected set; }

    /// <summary>Whether it has taken of the budget for large responses.</summary>
    public bool HoldsLargeResponse => _largeBytes > 0;

    /// <summary>Time spent in long polls, which does not count as latency.</summary>
    protected TimeSpan Waited { get; private set; }

    /// <summary>Counts bytes towards the connection's backpressure limit until the reply is written.</summary>
    public abstract void Weigh(long bytes);

    /// <summary>Stops counting this request towards that limit.</summary>
    public abstract void Shelve();

    public abstract void Complete(in ProduceResult result);

    /// <param name="partitions">Valid until <see cref="Release"/>.</param>
    public abstract void Complete(IReadOnlyList<FetchedPartition> partitions);

    public abstract void Fail(ErrorCode code, string message, int retryAfterMs = 0, (ReplicaId Replica, Term Term) leader = default);

    /// <summary>Takes what a reply holds of the broker's memory until it is written; false where that is too much.</summary>
    public bool TryHold(long bytes)
    {
        if (bytes == 0)
        {
            return true;
        }

        // A caller that does not read must leave room for others. A response that has begun may grow.
        var isOverShare = _heldBytes == 0
            && services.BufferShares.HeldBy(caller.BudgetOwner) > services.Options.Limits.BytesBufferedMax / 2;
        if (isOverShare || !services.BytesBuffered.TryTake(bytes))
        {
            return false;
        }

        services.BufferShares.Add(caller.BudgetOwner, bytes);
        _heldBytes += bytes;
        return true;
    }

    /// <summary>As <see cref="TryHold"/>, for records.</summary>
    /// <exception cref="BrokerException">TooManyRequests: it would be too much.</exception>
    public void HoldRecords(long bytes)
    {
        if (!TryHold(bytes))
        {
            throw new BrokerException(
                ErrorCode.TooManyRequests,
                $"The broker buffers {services.BytesBuffered.Taken} bytes that clients have not read; "
                + $"Limits.BytesBufferedMax is {services.Options.Limits.BytesBufferedMax}, and half that per caller.",
                BusyRetryMs);
        }

        caller.Quota.ChargeFetch(bytes);
    }

    /// <summary>
    /// False if a response of this size has to wait for the budget of large ones. The caller then frees what it has
    /// read, calls <see cref="ReserveLargeAsync"/>, and reads again.
    /// </summary>
    public bool TryReserveLarge(long bytes) =>
        TryReserveLarge(bytes, Math.Max(services.Options.Limits.FetchBytesMax, ProtocolLimits.LargeBytesMin));

    /// <summary>The same for a caller whose ordinary reads are smaller than a fetch.</summary>
    public bool TryReserveLarge(long bytes, int ordinaryBytesMax)
    {
        if (HoldsLargeResponse || bytes <= ordinaryBytesMax)
        {
            return true;
        }

        PoolHeadroom.Raise();
        _largeBytes = services.Large.Responses.TryTake(bytes, caller.BudgetOwner) ? bytes : 0;
        return HoldsLargeResponse;
    }

    /// <summary>Waits for the budget of large responses, for a few seconds or <paramref name="waitMax"/>.</summary>
    /// <exception cref="BrokerException">TooManyRequests: its turn has not come.</exception>
    public async Task ReserveLargeAsync(long bytes, TimeSpan? waitMax = null)
    {
        var gate = services.Large.Responses;
        var wait = waitMax < LargeWaitMax ? waitMax.Value : LargeWaitMax;
        _largeBytes = await gate.TakeAsync(bytes, caller.BudgetOwner, wait, caller.Closed)
            ? bytes
            : throw new BrokerException(
                ErrorCode.TooManyRequests,
                $"The broker is sending {gate.Taken} bytes of large records to other clients.",
                BusyRetryMs);
    }

    /// <summary>Gives back the budget of large responses, if it has taken any.</summary>
    public void ReleaseLarge()
    {
        if (HoldsLargeResponse)
        {
            services.Large.Responses.Give(_largeBytes, caller.BudgetOwner);
            _largeBytes = 0;
        }
    }

    /// <summary>The largest batch that the client can be sent, if it has asked for so many bytes.</summary>
    public int BatchBytesMax(int askedBytes) =>
        ReadsForBackup ? int.MaxValue : Math.Max(caller.BatchBytesMax, askedBytes);

    /// <summary>Refuses a response that would make the client close its connection.</summary>
    /// <exception cref="BrokerException">FrameTooLarge.</exception>
    public void RequireDeliverable(PartitionInfo partition, long bytes, int askedBytes = 0)
    {
        if (bytes > BatchBytesMax(askedBytes))
        {
            throw new BrokerException(
                ErrorCode.FrameTooLarge,
                $"A record of {partition} has {bytes} bytes, but this client accepts {BatchBytesMax(askedBytes)}. "
                + "Upgrade the client, or raise its FrameBytesMax.");
        }
    }

    /// <summary>Keeps the memory that the reply is made of until that is sent. Once.</summary>
    public void Hold(IDisposable memory) => _held = memory;

    /// <summary>The reply is written, or never will be: gives back what it held. Once.</summary>
    public virtual void Release()
    {
        if (_heldBytes > 0)
        {
            services.BufferShares.Add(caller.BudgetOwner, -_heldBytes);
            services.BytesBuffered.Give(_heldBytes);
        }

        _held?.Dispose();
        ReleaseLarge();
        (_held, _heldBytes, Waited) = (null, 0, TimeSpan.Zero);
    }

    /// <summary>
    /// Waits until there is something to answer with, or the time is up: then what is there is the answer. That is no part of the
    /// time that the request takes.
    /// </summary>
    /// <exception cref="OperationCanceledException">The client is gone.</exception>
    public async Task WaitForNewsAsync(Task news, TimeSpan time)
    {
        var since = services.Time.GetTimestamp();
        try
        {
            await news.WaitAsync(time, services.Time, caller.Closed);
        }
        catch (TimeoutException)
        {
            // There was no news.
        }
        finally
        {
            HasWaited(since);
        }
    }

    /// <summary>It has waited for news from a time stamp until now: that is no part of the time that it takes.</summary>
    public void HasWaited(long since) => Waited += services.Time.GetElapsedTime(since);

    /// <summary>Answers the request with the error that an exception stands for.</summary>
    public void FailWith(Exception exception)
    {
        switch (exception)
        {
            case BrokerException refusal:
                Fail(refusal.Code, refusal.Message, refusal.RetryAfterMs, refusal.Leader);
                break;
            case OperationCanceledException when IsDisconnected:
                Fail(ErrorCode.ShuttingDown, "The connection closed before the request completed.");
                break;
            case OperationCanceledException:
                Fail(ErrorCode.ShuttingDown, "The broker or the connection is closing.");
                break;
            default:
                // A fault of ours: the client hears that there was one, the log says which.
                LogFault(exception);
                Fail(ErrorCode.Internal, $"An internal error occurred while serving {ApiName}. See the broker's log.");
                break;
        }
    }

    /// <summary>Marks this request as an administrative change, which is audited with its outcome when the request ends.</summary>
    /// <param name="countsRepeats">Whether equal changes are only counted, because applications make many.</param>
    public void AuditChange(string resource, string detail, bool countsRepeats = false) =>
        _change = (resource, detail, countsRepeats);

    /// <summary>Audits the marked change as successful, before the request makes another.</summary>
    public void AuditSuccess() => Ended(ErrorCode.None);

    /// <summary>Every protocol calls this before it replies.</summary>
    protected void Ended(ErrorCode code)
    {
        // A redirect changes nothing, and denials are recorded where they are decided.
        if (_change is var (resource, detail, countsRepeats)
            && code is not (ErrorCode.NotLeader or ErrorCode.AccessDenied))
        {
            var (outcome, text) = code switch
            {
                ErrorCode.None => (AuditOutcome.Succeeded, detail),
                ErrorCode.ShuttingDown when IsDisconnected => (AuditOutcome.Failed, AuditDetails.Disconnected(detail)),
                _ => (AuditOutcome.Failed, AuditDetails.Failed(detail, code)),
            };
            services.Audit.Record(caller, ApiName, resource, outcome, text, countsRepeats);
        }

        _change = null;
    }

    protected abstract void LogFault(Exception exception);
}
