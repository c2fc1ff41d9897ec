using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Kafka.Data;

/// <summary>Long-poll fetches. Fetch sessions are declined, so every request names all its partitions.</summary>
/// <remarks>The broker removes aborted records for read_committed, so the list of aborted transactions is always empty.</remarks>
internal sealed class FetchHandler(ClientServices services)
{
    private readonly FetchService _fetch = new(services);

    public async Task<FetchResponse> FetchAsync(KafkaRequest request, FetchRequest body)
    {
        if (body.SessionId != 0)
        {
            return new(request.ThrottleMs, KafkaError.FetchSessionIdNotFound, 0, []);
        }

        var total = body.Topics.Sum(static topic => topic.Partitions.Length);
        var slots = new List<Slot>(total);
        var topics = Array.ConvertAll(body.Topics, topic => Resolve(request, body, topic, slots));

        // An error is reported at once.
        await ReadAsync(request, slots.Count == total ? body : body with { MaxWaitMs = 0 }, slots);
        return new(request.ThrottleMs, KafkaError.None, 0, topics);
    }

    private static FetchResponse.Partition Failed(FetchRequest body, int index, KafkaError error) =>
        new(index, error, -1, -1, -1, body.IsolationLevel == 0 ? null : [], -1, RecordSet.Empty);

    /// <summary>Answers the partitions that have an error, and adds a slot for each other one.</summary>
    private FetchResponse.Topic Resolve(
        KafkaRequest request, FetchRequest body, FetchRequest.Topic topic, List<Slot> slots)
    {
        var name = request.Version < FetchRequest.TopicIdsSince
            ? topic.Name
            : ClusterLookup.TopicNameOf(services, topic.Id);
        var results = new FetchResponse.Partition[topic.Partitions.Length];
        for (var i = 0; i < results.Length; i++)
        {
            var asked = topic.Partitions[i];
            var error = name is null
                ? KafkaError.UnknownTopicId
                : ClusterLookup.CheckEpoch(request, name, asked.Index, asked.CurrentLeaderEpoch);
            if (error == KafkaError.None)
            {
                var wanted = new FetchPartition(name!, asked.Index, asked.Offset, asked.MaxBytes);
                slots.Add(new(wanted with { TopicId = topic.Id }, results, i));
            }
            else
            {
                results[i] = Failed(body, asked.Index, error);
            }
        }

        return new(topic.Name, topic.Id, results);
    }

    private async Task ReadAsync(KafkaRequest request, FetchRequest body, List<Slot> slots)
    {
        var call = new KafkaCall(request)
        {
            ReadsUncommitted = body.IsolationLevel == 0,
            CanReach = broker => ClusterLookup.AddressOf(request, broker) is not null,
        };
        var bytesMax = Math.Clamp(body.MaxBytes, 1, services.Options.Limits.FetchBytesMax);
        var exporter = new FetchExporter(request, bytesMax);
        try
        {
            Start(call, body, slots, bytesMax, request.Connection.FetchExpansion);

            // Transcoding must not run on the thread of a shard or a socket.
            await call.Done.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            for (var i = 0; i < slots.Count; i++)
            {
                var (wanted, results, index) = slots[i];
                results[index] = i < call.Fetched.Count
                    ? Answer(body, wanted, call.Fetched[i], exporter)
                    : Failed(body, wanted.Partition, KafkaErrors.OfPartition(call.Code));
            }

            request.Connection.FetchExpansion = exporter.Expansion ?? request.Connection.FetchExpansion;
        }
        finally
        {
            if (exporter.BorrowsBatches)
            {
                request.ReleaseWhenSent(call);
            }
            else
            {
                call.Release();
            }
        }
    }

    // The service counts stored bytes. What it reads beyond the response's room would be read and charged again.
    private void Start(KafkaCall call, FetchRequest body, List<Slot> slots, int bytesMax, int expansion)
    {
        var wanted = new FetchPartition[slots.Count];
        for (var i = 0; i < wanted.Length; i++)
        {
            wanted[i] = slots[i].Wanted with { MaxBytes = Math.Max(1, slots[i].Wanted.MaxBytes / expansion) };
        }

        var minBytes = Math.Min(body.MinBytes, Math.Max(1, body.MinBytes / expansion));
        _fetch.Fetch(call, wanted, body.MaxWaitMs, minBytes, bytesMax / expansion, body.Rack);
    }

    private static FetchResponse.Partition Answer(
        FetchRequest body, in FetchPartition wanted, in FetchedPartition fetched, FetchExporter exporter)
    {
        var error = KafkaErrors.OfPartition(fetched.Error);
        var records = exporter.Export(wanted, fetched.Batches);
        return new(
            wanted.Partition,
            records is null ? KafkaError.CorruptMessage : error,
            fetched.HighWatermark,
            error == KafkaError.None ? fetched.StableOffset : -1,
            fetched.LogStart,
            body.IsolationLevel == 0 ? null : [],
            fetched.Follower > 0 ? fetched.Follower : -1,
            records ?? RecordSet.Empty);
    }

    /// <summary>A partition to read, and the place of its result.</summary>
    private readonly record struct Slot(FetchPartition Wanted, FetchResponse.Partition[] Results, int Index);
}
