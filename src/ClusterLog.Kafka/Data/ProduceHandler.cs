using System.Buffers;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Data;

/// <summary>Produce. Every acknowledgement means a majority, also with acks=1.</summary>
internal sealed class ProduceHandler(ClientServices services)
{
    /// <summary>Maximum invalid records that a response names per batch.</summary>
    private const int RecordErrorsMax = 100;

    /// <summary>The same for schema violations. Clients report records that are not named as valid.</summary>
    private const int ViolationsMax = 1_000;

    private readonly ProduceService _produce = new(services);

    public async Task<ProduceResponse?> ProduceAsync(KafkaRequest request, ProduceRequest body)
    {
        var batches = await StartAllAsync(request, body);
        request.AllowNext();
        foreach (var batch in batches)
        {
            await batch.Call.WaitInlineAsync();
        }

        await request.Predecessor;
        var topics = Array.ConvertAll(body.Topics, topic => new ProduceResponse.Topic(
            topic.Name, Array.ConvertAll(topic.Partitions, _ => Finish(request.Connection, batches.Dequeue()))));
        if (body.Acks != 0)
        {
            return new(topics, request.ThrottleMs);
        }

        // Only a closed connection makes such a producer refresh its metadata. That does not help a full tenant
        // or an invalid record, and would lose the other batches on this connection.
        request.CloseReason = topics.SelectMany(static topic => topic.Partitions)
            .Where(static one => one.RecordErrors is not [{ Message: not null }, ..])
            .FirstOrDefault(static one => one.Error is not (KafkaError.None or KafkaError.PolicyViolation))?.Message;
        return null;
    }

    private async ValueTask<Queue<StartedBatch>> StartAllAsync(KafkaRequest request, ProduceRequest body)
    {
        var enlisted = await request.Connection.Enlistments.AddAsync(request, body);
        if (body.Topics.Any(static topic => topic.Partitions.Any(static partition => KafkaBatchHeader.IsCompressed(partition.Records.Span))))
        {
            // Codecs are too slow for a socket thread.
            await Task.Yield();
        }

        var batches = new Queue<StartedBatch>();
        var startedAt = services.Time.GetTimestamp();
        var deadlineRefusal = services.Clock.DeadlineRefusal;
        var keepsFormat = services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.KafkaBatches;
        using var importer = new BatchImporter(
            services.Options.Limits, services.Clock.LatestMs, deadlineRefusal, keepsFormat);
        foreach (var topic in body.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var target = new TopicPartition(topic.Name, partition.Index);
                var sequence = -1;
                try
                {
                    RequireWithinLimit(request);
                    if (DenyCompressed(request, target, partition.Records) is { } denied)
                    {
                        batches.Enqueue(denied);
                        continue;
                    }

                    var stored = body.Acks is -1 or 0 or 1
                        ? Import(importer, topic.Name, partition.Records, out var header)
                        : throw new KafkaErrorException(KafkaError.InvalidRequiredAcks, $"acks must be 0, 1 or all; found {body.Acks}.");
                    if (enlisted.Error != KafkaError.None)
                    {
                        sequence = header.BaseSequence;
                        throw new KafkaErrorException(enlisted.Error, enlisted.Message!);
                    }

                    var isTransactional = header.IsTransactional || body.TransactionalId is { Length: > 0 };
                    var batch = new ImportedBatch(stored, partition.Records.Length, isTransactional);
                    var call = await StartAsync(request, target, batch, body, startedAt);
                    batches.Enqueue(new(target, header.BaseSequence, call, null));
                }
                catch (KafkaErrorException refusal)
                {
                    var call = new KafkaCall(request);
                    call.Fail(ErrorCode.InvalidBatch, refusal.Message);
                    batches.Enqueue(new(target, sequence, call, refusal.Error));
                }
            }
        }

        return batches;
    }

    private void RequireWithinLimit(KafkaRequest request)
    {
        if (request.OversizedBytes > 0)
        {
            var limits = services.Options.Limits;
            throw new KafkaErrorException(
                KafkaError.MessageTooLarge,
                $"The request has {request.OversizedBytes} bytes; the maximum is {limits.LargeFrameBytesMax} "
                + $"(socket.request.max.bytes). A record has at most {RecordLimit.Expanded(limits)} bytes, even if "
                + "the topic's max.message.bytes is higher.");
        }
    }

    /// <summary>Checks the right early, so that nothing is decompressed for a user who may not write.</summary>
    private StartedBatch? DenyCompressed(KafkaRequest request, TopicPartition target, ReadOnlyMemory<byte> batch)
    {
        if (services.Options.Authorization.Mode != AuthorizationMode.Enforce
            || !KafkaBatchHeader.IsCompressed(batch.Span))
        {
            return null;
        }

        var call = new KafkaCall(request);
        if (call.Access.RefuseBatch(target.Topic) is not { } denial)
        {
            return null;
        }

        call.FailWith(denial);
        return new(target, KafkaBatchHeader.SequenceOf(batch.Span), call, null);
    }

    private ImportedRecords Import(
        BatchImporter importer, string topic, ReadOnlyMemory<byte> batch, out KafkaBatchHeader header)
    {
        var (metadata, limits) = (services.Metadata.Snapshot, services.Options.Limits);
        if (metadata.Topics.GetValueOrDefault(topic)?.Config is not { } config)
        {
            return importer.Import(batch, out header, ProtocolLimits.LargeRecordBytesMax);
        }

        var mayExpand = RecordLimit.FitsAsSent(batch.Length, config, limits, metadata);
        return importer.Import(batch, out header, RecordLimit.Of(config, limits, metadata), mayExpand);
    }

    // Backpressure waits here. As an error it would lose batches with acks=0, and let later ones overtake a retry.
    private async ValueTask<KafkaCall> StartAsync(
        KafkaRequest request, TopicPartition target, ImportedBatch batch, ProduceRequest body, long startedAt)
    {
        var timeoutMs = body.TimeoutMs;
        await request.Connection.Caller.ProduceShare.WaitForTurnAsync();
        while (true)
        {
            var call = new KafkaCall(request) { IsUnacknowledged = body.Acks == 0 };
            var key = new PartitionKey(target.Topic, target.Partition);
            var ((bytes, summary), sentBytes, isTransactional) = batch;
            _produce.Produce(
                call, key, bytes, Acks.All, timeoutMs, backlog: false, isTransactional, sentBytes, summary);
            if (call.Done.IsCompleted && call.Code == ErrorCode.KeyRequired)
            {
                call.InvalidRecords = FindKeyless(bytes.ToArray());
            }

            if (!call.Done.IsCompleted || call.Code != ErrorCode.TooManyRequests
                || services.Time.GetElapsedTime(startedAt).TotalMilliseconds >= services.CommitTimeout(timeoutMs))
            {
                return call;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(call.RetryAfterMs), services.Time);
        }
    }

    private static List<int> FindKeyless(ReadOnlyMemory<byte> batch)
    {
        using var memory = new RecordMemory();
        var (indexes, isOpen) = (new List<int>(), RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid);
        while (isOpen && indexes.Count < RecordErrorsMax && reader.TryRead(out var record))
        {
            if (record.Key is null)
            {
                indexes.Add((int)record.Offset);
            }
        }

        return indexes;
    }

    private static ProduceResponse.Partition Finish(KafkaConnection connection, StartedBatch batch)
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

    private readonly record struct ImportedBatch(ImportedRecords Records, int SentBytes, bool IsTransactional);

    private readonly record struct StartedBatch(TopicPartition Target, int Sequence, KafkaCall Call, KafkaError? Refusal);
}
