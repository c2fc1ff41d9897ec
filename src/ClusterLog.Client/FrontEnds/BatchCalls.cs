using System.Buffers;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.FrontEnds;

/// <summary>How a front end stores the records of one request together.</summary>
internal static class BatchCalls
{
    /// <summary>Attempts that may find a leader which has not heard of a new topic yet.</summary>
    private const int UnknownTopicFailuresMax = 6;

    private static readonly long TimeMsMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The partition that every producer chooses for a key.</summary>
    public static int PartitionOf(ReadOnlySpan<byte> key, int partitionCount) =>
        KeyHash.PartitionOf(key, partitionCount);

    /// <summary>
    /// Commits records as one batch, so all of them or none, and returns the first offset. Only attempts that surely
    /// stored nothing are repeated.
    /// </summary>
    /// <param name="target">With the count by which the partition was chosen.</param>
    /// <param name="reportsAtOnce">Further transient errors that are not retried, such as backpressure.</param>
    /// <param name="wantsIdTime">Also returns the time of the record ids, such as the batch's append time.</param>
    public static async Task<(long Offset, DateTimeOffset? IdTime)> ProduceBatchAsync(
        this ClusterLogClient client,
        (TopicPartition Partition, Guid TopicId, int PartitionCount) target,
        IReadOnlyList<ProducerRecord> records,
        bool wantsIdTime,
        Func<ErrorCode, bool> reportsAtOnce,
        CancellationToken cancellationToken)
    {
        var (access, (topic, number), failures) = (client.Access, target.Partition, 0);
        var request = new ProduceRequest(topic, number, Acks.All, access.BrokerTimeoutMs, Build(access, records))
        {
            TopicId = target.TopicId,
            PartitionCount = target.PartitionCount,
            WantsRecordIds = wantsIdTime,
        };
        var stored = await access.RetryAsync(AttemptAsync, cancellationToken).ConfigureAwait(false);
        var idTimeMs = stored.IdTimes is [var time, ..] && time <= TimeMsMax ? time : 0;
        return (stored.BaseOffset, idTimeMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(idTimeMs) : null);

        async Task<ProduceResponse> AttemptAsync(CancellationToken token)
        {
            try
            {
                await access.AwaitPartitionAsync(target.Partition, token).ConfigureAwait(false);
                var asked = access.Metadata.Current.FindLeader(target.Partition);
                var sending = DirectProduce.SendAsync(access, request, records.Count, token);
                return await LeaderCall.OutlastsLeaderAsync(access, target.Partition, asked, sending)
                    .ConfigureAwait(false)
                    ? throw Abandon(access, sending)
                    : await sending.ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsOutcomeUnknown || reportsAtOnce(error.Code))
            {
                throw WithTransience(error, isTransient: false);
            }
            catch (ClusterLogException error) when (error.IsTransient
                || (error.Code is ErrorCode.UnknownTopic or ErrorCode.UnknownPartition
                    && failures < UnknownTopicFailuresMax))
            {
                await access.Metadata.CatchUpAsync(++failures).WaitAsync(token).ConfigureAwait(false);
                throw WithTransience(error, isTransient: true);
            }
        }
    }

    /// <summary>Waits for the new partition count of a topic that has refused a batch as stale.</summary>
    public static Task<int> FindGrownCountAsync(
        this ClusterLogClient client, string topic, int staleCount, CancellationToken cancellationToken) =>
        client.Access.RetryAsync(
            async token =>
            {
                var snapshot = await client.Access.Metadata.RefreshAsync().WaitAsync(token).ConfigureAwait(false);
                var count = snapshot.FindTopic(topic)?.Partitions.Count ?? 0;
                return count > staleCount
                    ? count
                    : throw new ClusterLogException(ErrorCode.MetadataNotAvailable, $"Topic '{topic}' is growing.");
            },
            cancellationToken);

    // Not pooled: a connection may still be sending the bytes after the call has ended.
    private static ReadOnlySequence<byte> Build(ClusterAccess access, IReadOnlyList<ProducerRecord> records)
    {
        using var builder = new RecordBatchBuilder();
        var now = access.Time.GetUtcNow();
        foreach (var record in records)
        {
            var headers = RecordHeaders.ToWire(record.Headers, allowDuplicates: true);
            builder.Append((record.Timestamp ?? now).ToUnixTimeMilliseconds(), record.Key, record.Value, headers);
        }

        return new(builder.Build().ToArray());
    }

    private static ClusterLogException Abandon(ClusterAccess access, Task sending)
    {
        access.AwaitOnDispose(sending.ContinueWith(static ended => ended.Exception, TaskScheduler.Default));
        return new(ErrorCode.RequestTimedOut, "The leader was replaced before it answered.")
        {
            IsOutcomeUnknown = true,
        };
    }

    private static ClusterLogException WithTransience(ClusterLogException error, bool isTransient) =>
        new(error.Code, error.Message, error)
        {
            IsTransient = isTransient,
            IsOutcomeUnknown = error.IsOutcomeUnknown,
            RetryAfter = error.RetryAfter,
        };
}
