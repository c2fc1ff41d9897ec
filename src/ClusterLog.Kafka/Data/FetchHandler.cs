using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Data;

/// <summary>Long-poll fetches. Fetch sessions are declined, so every request names all its partitions.</summary>
/// <remarks>The broker removes aborted records for read_committed, so the list of aborted transactions is always empty.</remarks>
internal sealed class FetchHandler(ClientServices services)
{
    /// <summary>About how much larger a record is in Kafka's format. Only for sizing buffers.</summary>
    private const int RecordGrowthBytes = 4;

    private readonly FetchService _fetch = new(services);

    public async Task<FetchResponse> FetchAsync(KafkaRequest request, FetchRequest body)
    {
        if (body.SessionId != 0)
        {
            return new(request.ThrottleMs, KafkaError.FetchSessionIdNotFound, 0, []);
        }

        var topics = Array.ConvertAll(body.Topics, topic => Resolve(request, topic));
        Slot[] valid = [.. topics.SelectMany(static slots => slots).Where(static slot => slot.Error == KafkaError.None)];
        await ReadAsync(request, valid.Length == topics.Sum(static slots => slots.Length) ? body : body with { MaxWaitMs = 0 }, valid);
        return new(request.ThrottleMs, KafkaError.None, 0, [.. body.Topics.Zip(topics, (topic, slots) => new FetchResponse.Topic(
            topic.Name,
            topic.Id,
            Array.ConvertAll(slots, slot => new FetchResponse.Partition(
                slot.Wanted.Partition, slot.Error, slot.End, slot.Stable, slot.Start, body.IsolationLevel == 0 ? null : [], slot.Follower, slot.Records))))]);
    }

    private Slot[] Resolve(KafkaRequest request, FetchRequest.Topic topic)
    {
        var name = request.Version < FetchRequest.TopicIdsSince ? topic.Name : ClusterLookup.TopicNameOf(services, topic.Id);
        return Array.ConvertAll(topic.Partitions, partition => new Slot(new(name ?? "", partition.Index, partition.Offset, partition.MaxBytes) { TopicId = topic.Id })
        {
            Error = name is null ? KafkaError.UnknownTopicId : ClusterLookup.CheckEpoch(request, name, partition.Index, partition.CurrentLeaderEpoch),
        });
    }

    private async Task ReadAsync(KafkaRequest request, FetchRequest body, Slot[] slots)
    {
        var call = new KafkaCall(request) { ReadsUncommitted = body.IsolationLevel == 0, CanReach = broker => ClusterLookup.AddressOf(request, broker) is not null };
        try
        {
            var bytesMax = Math.Clamp(body.MaxBytes, 1, services.Options.Limits.FetchBytesMax);

            // The service counts stored bytes. What it reads beyond the response's room would be read and charged again.
            var expansion = request.Connection.FetchExpansion;
            var wanted = Array.ConvertAll(slots, slot => slot.Wanted with { MaxBytes = Math.Max(1, slot.Wanted.MaxBytes / expansion) });
            _fetch.Fetch(call, wanted, body.MaxWaitMs, Math.Min(body.MinBytes, Math.Max(1, body.MinBytes / expansion)), bytesMax / expansion, body.Rack);
            await call.Done.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Array.ForEach(slots, slot => slot.Error = KafkaErrors.OfPartition(call.Code));
            var bytesLeft = bytesMax;
            foreach (var (slot, fetched) in slots.Zip(call.Fetched))
            {
                (slot.Error, slot.Start, slot.End) = (KafkaErrors.OfPartition(fetched.Error), fetched.LogStart, fetched.HighWatermark);
                slot.Stable = slot.Error == KafkaError.None ? fetched.StableOffset : -1;
                slot.Follower = fetched.Follower > 0 ? fetched.Follower : -1;
                Export(request, slot, fetched, bytesLeft, isFirst: bytesLeft == bytesMax);
                bytesLeft -= slot.Records.Length;
            }

            if (slots.Sum(static slot => slot.StoredBytes) is > 0 and var stored)
            {
                request.Connection.FetchExpansion = (int)Math.Max(1, (bytesMax - bytesLeft) / stored);
            }
        }
        finally
        {
            call.Release();
        }
    }

    // The limits apply again, because batches grow when they are decompressed. A first batch may exceed them.
    private static void Export(KafkaRequest request, Slot slot, in FetchedPartition fetched, int bytesLeft, bool isFirst)
    {
        var (count, capacity) = (0, 0);
        while (count < fetched.Batches.Count && RecordBatchHeader.TryRead(fetched.Batches[count].FirstSpan, out var header))
        {
            var bytes = RecordBatchHeader.Size + header.RecordsBytes + (RecordGrowthBytes * header.RecordCount);
            if (count == 0 ? bytes > bytesLeft && !isFirst : capacity + bytes > Math.Min(bytesLeft, slot.Wanted.MaxBytes))
            {
                break;
            }

            (count, capacity) = (count + 1, capacity + bytes);
        }

        if (count > 0 && new PoolingArrayBufferWriter<byte>() is var output && request.TryHold(output, capacity))
        {
            var length = 0;
            output.GetSpan(capacity);
            for (var i = 0; i < count && BatchExporter.TryExport(fetched.Batches[i].First, slot.Wanted.Offset, output); i++)
            {
                length = output.WrittenCount;
                slot.StoredBytes += fetched.Batches[i].Length;
            }

            (slot.Records, slot.Error) = (output.WrittenMemory[..length], length == 0 ? KafkaError.CorruptMessage : KafkaError.None);
        }
    }

    private sealed record Slot(FetchPartition Wanted)
    {
        public KafkaError Error { get; set; }

        public long Start { get; set; } = -1;

        public long End { get; set; } = -1;

        public long Stable { get; set; } = -1;

        public int Follower { get; set; } = -1;

        public long StoredBytes { get; set; }

        public ReadOnlyMemory<byte> Records { get; set; }
    }
}
