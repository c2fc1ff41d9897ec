using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Step 13: the waiting produce request is answered, and its bytes wait no more.
/// It stays with its request when that is used again.
/// </summary>
internal sealed class ProduceReply(ServiceRequest request) : IProduceReply
{
    private const int LeaderRetryMs = 20;
    private const int BusyRetryMs = 50;

    /// <summary>Workers do something in that time; more would leave them without work when a short queue is full.</summary>
    private const int FullRetryMs = 100;

    private ProduceResult _response;
    private int _bytes;
    private int _largeBytes;
    private ProduceShare.Entry _inWindow;
    private TopicTraffic? _traffic;
    private Partition? _partition;
    private RecordLimits? _limits;

    public int RecordCount { get; set; }

    /// <summary>The indexes of the first records whose timestamps are out of range; null if none are.</summary>
    public IReadOnlyList<int>? InvalidTimestamps { get; set; }

    /// <summary>The first records that fail schema validation.</summary>
    public IReadOnlyList<SchemaViolation> Violations { get; set; } = [];

    /// <summary>What a check found in the batch. A retry of a stored batch succeeds despite it.</summary>
    public BatchValidation? Refusal { get; set; }

    private ClientServices Services => request.Services;

    /// <summary>Forgets what it has answered before.</summary>
    /// <param name="bytes">Of the batch that waits from now on.</param>
    /// <param name="traffic">Where what was acknowledged is counted.</param>
    public void Begin(int bytes, TopicTraffic traffic)
    {
        (_bytes, _traffic, RecordCount, _response) = (bytes, traffic, 0, new(BaseOffset: -1, Duplicate: false, Backlog: null, Offsets: []));
        (InvalidTimestamps, Violations) = (null, []);
        Refusal = null;
        _inWindow = request.Caller.ProduceShare.Enter(bytes);
        if (bytes > ProtocolLimits.LargeBytesMin)
        {
            Services.Large.Commits.Add(_largeBytes = bytes);
        }
    }

    /// <summary>Returns the limit behind the failure that is being reported, once.</summary>
    public RecordLimits? TakeLimits()
    {
        var limits = _limits;
        _limits = null;
        return limits;
    }

    public void Succeed(long baseOffset, bool isDuplicate)
    {
        EndWait();
        Services.Metrics.Produced(RecordCount, _bytes);
        _traffic!.Produced(RecordCount, _bytes);
        if (isDuplicate)
        {
            Services.Metrics.ProduceDuplicate();
        }

        _response = _response with { BaseOffset = baseOffset, Duplicate = isDuplicate };
        (var partition, _partition) = (_partition, null);
        if (partition is not null && baseOffset >= 0)
        {
            CompleteWithIds(partition);
        }
        else
        {
            request.Complete(_response);
        }
    }

    public void Tell(Partition partition) => _partition = request.FindProducedIds is null ? null : partition;

    public void Hold()
    {
        LeaveWindows();
        request.Shelve();
    }

    public void Tell(ReportedBacklog backlog) => _response = _response with { Backlog = backlog };

    public void Tell(long logStart, long? appendTime) =>
        _response = _response with { LogStart = logStart, AppendTime = appendTime };

    public void Tell(IReadOnlyList<long> offsets, IReadOnlyList<int> partitions)
    {
        _response = _response with { Offsets = offsets, Partitions = partitions };
        Services.Metrics.DuplicateRecords(offsets.Count(static offset => offset < 0));
    }

    public void Fail(ErrorCode code, string message)
    {
        EndWait();
        if (code == ErrorCode.SchemaViolation)
        {
            ReportViolations();
        }

        _limits = Refusal?.Error == code ? Refusal.Value.Limits : null;
        request.Fail(code, message, RetryAfterMs(code));
    }

    public void Redirect(string message, ReplicaId leader, Term term)
    {
        EndWait();
        request.Fail(ErrorCode.NotLeader, message, leader: (leader, term));
    }

    /// <summary>Counts refused records, and logs one a minute for each client, which may never hear of it.</summary>
    public void ReportViolations()
    {
        Services.Metrics.SchemaViolations(Violations.Sum(static one => one.Count));
        if (Services.SchemaWarnings.ShouldLog(request.Caller.Holder))
        {
            Services.Logger.RecordRefused(PrintableText.Escape(request.Caller.Holder), Violations[0].Reason);
        }
    }

    private void CompleteWithIds(Partition partition)
    {
        long[] offsets = _response.Offsets.Count == 0
            ? [_response.BaseOffset]
            : [.. _response.Offsets.Select(MessageIdVerdict.OffsetOf)];
        for (var i = 0; i < _response.Partitions?.Count; i++)
        {
            // The id of an original in an ancestor is not known here.
            offsets[i] = _response.Partitions[i] == partition.Address.Partition ? offsets[i] : -1;
        }

        var times = Array.ConvertAll(offsets, offset =>
            offset >= 0 && partition.Ids?.BoundsAt(offset) is { IsExact: true } known ? known.Low : 0);
        if (times.Contains(0))
        {
            // The request's place in its connection's window stands for the task.
            _ = FindIdsAsync(partition.Address, offsets);
            return;
        }

        request.Complete(_response with { IdTimes = times });
    }

    private async Task FindIdsAsync(PartitionInfo address, long[] offsets)
    {
        try
        {
            _response = _response with { IdTimes = await request.FindProducedIds!(Services, address, offsets) };
        }
        catch (Exception error)
        {
            // The producer's retry is a duplicate, and gets the ids.
            request.Fail(ErrorCode.RequestTimedOut, $"The batch is stored, but its ids are unknown. {error.Message}");
            return;
        }

        request.Complete(_response);
    }

    private void EndWait()
    {
        Services.BytesWaiting.Give(_bytes);
        LeaveWindows();
    }

    private void LeaveWindows()
    {
        request.Caller.ProduceShare.Leave(ref _inWindow);
        if (_largeBytes > 0)
        {
            Services.Large.Commits.Give(_largeBytes);
            _largeBytes = 0;
        }
    }

    private static int RetryAfterMs(ErrorCode code) => code switch
    {
        ErrorCode.LeaderNotAvailable => LeaderRetryMs,
        ErrorCode.TooManyRequests => BusyRetryMs,
        ErrorCode.QueueFull => FullRetryMs,
        _ => 0,
    };
}

/// <param name="Offsets">Per record, if message ids made some of them duplicates; else empty.</param>
internal readonly record struct ProduceResult(
    long BaseOffset, bool Duplicate, ReportedBacklog? Backlog, IReadOnlyList<long> Offsets)
{
    /// <summary>As <see cref="ProduceResponse.Partitions"/>.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>The partition's first offset.</summary>
    public long LogStart { get; init; }

    /// <summary>The records' timestamp, in Unix ms, if the broker set it and still knows it.</summary>
    public long? AppendTime { get; init; }

    /// <summary>If the producer wants record ids, their times: one per offset, or one for the batch.</summary>
    public IReadOnlyList<long>? IdTimes { get; init; }
}
