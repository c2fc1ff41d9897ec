using ClusterLog.Client.Connections;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Tells the times of records at given offsets, each from the batch that it is in: nothing else of it is read.</summary>
internal static class RecordTimes
{
    private const int FetchBytesMax = 4 * 1024 * 1024;
    private const int PartitionsPerFetch = 1000;

    // Brokers give one whole batch of each partition, however long it is, until the answer is full.
    private const int PartitionFetchBytesMax = 1;

    /// <summary>
    /// The time of the first record from each offset on. What cannot be read now is left out.
    /// </summary>
    public static async Task<Dictionary<TopicPartition, DateTimeOffset>> FindAsync(
        ClusterAccess access, IEnumerable<KeyValuePair<TopicPartition, long>> offsets, CancellationToken cancellationToken)
    {
        var snapshot = access.Metadata.Current;
        var calls = offsets
            .GroupBy(one => snapshot.FindLeader(one.Key)?.Address)
            .Where(static group => group.Key is not null)
            .Select(group => AskAsync(access, group.Key!.Value, new(group), cancellationToken));
        var times = await Task.WhenAll(calls).ConfigureAwait(false);
        return times.SelectMany(static found => found).ToDictionary();
    }

    private static async Task<Dictionary<TopicPartition, DateTimeOffset>> AskAsync(
        ClusterAccess access,
        BrokerAddress leader,
        Queue<KeyValuePair<TopicPartition, long>> waiting,
        CancellationToken cancellationToken)
    {
        var times = new Dictionary<TopicPartition, DateTimeOffset>();
        while (waiting.Count > 0)
        {
            var asked = new Dictionary<TopicPartition, long>();
            while (asked.Count < PartitionsPerFetch && waiting.TryDequeue(out var next))
            {
                asked.Add(next.Key, next.Value);
            }

            FetchResponse response;
            try
            {
                response = await access.CallAsync<FetchRequest, FetchResponse>(leader, ToRequest(asked), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (ClusterLogException)
            {
                // How old records are is worth knowing, and not worth failing for.
                break;
            }

            Take(response, asked, waiting, times);
        }

        return times;
    }

    private static FetchRequest ToRequest(Dictionary<TopicPartition, long> offsets) => new(
        0,
        0,
        FetchBytesMax,
        [.. offsets.Select(static one => new FetchPartition(one.Key.Topic, one.Key.Partition, one.Value, PartitionFetchBytesMax))]);

    private static void Take(
        FetchResponse response,
        Dictionary<TopicPartition, long> asked,
        Queue<KeyValuePair<TopicPartition, long>> waiting,
        Dictionary<TopicPartition, DateTimeOffset> times)
    {
        // An answer without any batch was not too full for one: there is nothing.
        var isEmpty = response.Partitions.All(static fetched => fetched.Batches.Count == 0);
        foreach (var fetched in response.Partitions)
        {
            var id = new TopicPartition(fetched.Topic, fetched.Partition);
            if (isEmpty || fetched.Error != ErrorCode.None || !asked.TryGetValue(id, out var offset))
            {
                continue;
            }

            var next = offset;
            if (FindFirst(id, fetched, ref next) is { } time)
            {
                times[id] = time;
            }
            else if (fetched.Batches.Count == 0 || (next > offset && next < fetched.HighWatermark))
            {
                waiting.Enqueue(new(id, next));
            }
        }
    }

    /// <summary>
    /// The time of the first record from the offset on; null where the batches have none, as compaction leaves them, and
    /// then where to go on.
    /// </summary>
    private static DateTimeOffset? FindFirst(TopicPartition id, FetchedPartition fetched, ref long offset)
    {
        var decoder = new BatchDecoder { DecodesInParts = true };
        var cursor = new PartitionCursor(id, StartPosition.AtOffset(offset));
        foreach (var batch in fetched.Batches)
        {
            // The frame is one array, and so is each part of it.
            var bytes = batch.First;
            if (!RecordBatchHeader.TryRead(bytes.Span, out var header))
            {
                break;
            }

            if (!header.Attributes.IsControl && header.RecordCount > 0
                && TryDecode(decoder, new(cursor, bytes, offset, header.NextOffset)))
            {
                return decoder.Records[0].Timestamp;
            }

            offset = Math.Max(offset, header.NextOffset);
        }

        return null;
    }

    private static bool TryDecode(BatchDecoder decoder, in FetchedBatch batch)
    {
        try
        {
            return decoder.Decode(batch) > 0;
        }
        catch (ClusterLogException)
        {
            // A consumer will say what is wrong with it; the next batch is about as old.
            return false;
        }
    }
}
