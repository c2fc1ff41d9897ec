using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Kafka.Data;

/// <summary>A produce request whose batches wait for their commits. Each connection pools them.</summary>
internal sealed class PendingProduce : IPendingResponse
{
    /// <summary>Maximum schema violations named per batch. Clients report all other records as valid.</summary>
    private const int ViolationsMax = 1_000;

    /// <summary>One with more topics or batches is not pooled, so that idle connections hold little memory.</summary>
    private const int PooledItemsMax = 8;

    private readonly List<(string Name, int Batches)> _topics = new(1);
    private readonly List<StartedBatch> _batches = new(1);
    private readonly LoopSignal _allDone = new();
    private readonly Action _onCallDone;
    private KafkaRequest _request = null!;
    private bool _isAcknowledged;

    // The calls that have not ended, and one more until WaitAsync is called.
    private int _open;

    private PendingProduce() => _onCallDone = OnCallDone;

    public KafkaConnection Connection => _request.Connection;

    public static PendingProduce Rent(KafkaRequest request, bool isAcknowledged)
    {
        var pending = (PendingProduce?)request.Connection.SpareProduces.Take() ?? new();
        pending._request = request;
        pending._isAcknowledged = isAcknowledged;
        pending._open = 1;
        return pending;
    }

    public void AddTopic(string name, int batches) => _topics.Add((name, batches));

    /// <summary>Returns a call for which the response waits.</summary>
    public KafkaCall StartCall()
    {
        Interlocked.Increment(ref _open);
        var call = KafkaCall.Rent(_request, _onCallDone);
        call.IsUnacknowledged = !_isAcknowledged;
        return call;
    }

    /// <summary>The batch's call must come from <see cref="StartCall"/>, or have failed already.</summary>
    public void Add(StartedBatch batch) => _batches.Add(batch);

    public ValueTask WaitAsync() =>
        Interlocked.Decrement(ref _open) == 0 ? ValueTask.CompletedTask : _allDone.WaitAsync();

    public object? Finish()
    {
        var topics = CollectResults();
        ProduceResponse? response = null;
        if (_isAcknowledged)
        {
            response = new(topics, _request.ThrottleMs);
        }
        else
        {
            _request.CloseReason = FindReasonToClose(topics);
        }

        if (Math.Max(_topics.Count, _batches.Count) <= PooledItemsMax)
        {
            var pool = Connection.SpareProduces;
            _request = null!;
            _topics.Clear();
            _batches.Clear();
            pool.Add(this);
        }

        return response;
    }

    private void OnCallDone()
    {
        if (Interlocked.Decrement(ref _open) == 0 && _allDone.TryWake())
        {
            FollowUps.Add(_allDone);
        }
    }

    private ProduceResponse.Topic[] CollectResults()
    {
        var topics = new ProduceResponse.Topic[_topics.Count];
        var next = 0;
        for (var topic = 0; topic < topics.Length; topic++)
        {
            var partitions = new ProduceResponse.Partition[_topics[topic].Batches];
            for (var i = 0; i < partitions.Length; i++)
            {
                var batch = _batches[next++];
                partitions[i] = ResultOf(Connection, batch);
                batch.Call.Return();
            }

            topics[topic] = new(_topics[topic].Name, partitions);
        }

        return topics;
    }

    // Only a closed connection makes a producer with acks=0 refresh its metadata. That does not help a full tenant
    // or an invalid record, and would lose the other batches on this connection.
    private static string? FindReasonToClose(ProduceResponse.Topic[] topics) => topics
        .SelectMany(static topic => topic.Partitions)
        .Where(static one => one.RecordErrors is not [{ Message: not null }, ..])
        .FirstOrDefault(static one => one.Error is not (KafkaError.None or KafkaError.PolicyViolation))?.Message;

    private static ProduceResponse.Partition ResultOf(KafkaConnection connection, StartedBatch batch)
    {
        var call = batch.Call;
        var error = batch.Refusal ?? call.Code switch
        {
            // An old sequence that matches no remembered batch: some of its records may be new.
            ErrorCode.None when call.Produced.BaseOffset < 0 => KafkaError.OutOfOrderSequenceNumber,
            ErrorCode.InvalidBatch when call.ProduceReply.InvalidTimestamps is not null => KafkaError.InvalidTimestamp,
            ErrorCode.RequestTimedOut => KafkaError.RequestTimedOut,
            ErrorCode.TooManyRequests or ErrorCode.QueueFull => KafkaError.NotEnoughReplicas,
            var code => KafkaErrors.OfPartition(code),
        };
        error = batch.Sequence < 0 ? error : connection.Gaps.Explain(batch.Target, batch.Sequence, error);
        if (error == KafkaError.None)
        {
            var (stored, appendTime) = (call.Produced, call.Produced.AppendTime ?? -1);
            return new(batch.Target.Partition, error, stored.BaseOffset, appendTime, stored.LogStart, [], null);
        }

        // Without a log start, the Java client resends such a batch until it expires, instead of starting a new epoch.
        var logStart = error == KafkaError.UnknownProducerId ? 0 : -1;
        var invalid = error == KafkaError.InvalidTimestamp ? call.ProduceReply.InvalidTimestamps! : call.InvalidRecords;
        var records = call.Code == ErrorCode.SchemaViolation
            ? ListViolations(call).Take(ViolationsMax)
            : invalid.Select(static index => new ProduceResponse.RecordError(index, null));
        return new(batch.Target.Partition, error, -1, -1, logStart, [.. records], call.Message);
    }

    private static IEnumerable<ProduceResponse.RecordError> ListViolations(KafkaCall call) =>
        from violation in call.ProduceReply.Violations
        from index in Enumerable.Range(violation.First, violation.Count)
        select new ProduceResponse.RecordError(index, violation.Reason);
}
