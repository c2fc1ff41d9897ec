using System.Buffers;
using System.Runtime.CompilerServices;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Kafka.Data;

/// <summary>Long-poll fetches, with or without a <see cref="ServedSession"/>.</summary>
/// <remarks>The broker removes aborted records for read_committed, so the list of aborted transactions is always empty.</remarks>
internal sealed class FetchHandler(ClientServices services)
{
    private readonly FetchService _fetch = new(services);
    private readonly ConditionalWeakTable<KafkaConnection, ServedSession> _sessions = [];

    public async Task<FetchResponse> FetchAsync(KafkaRequest request, FetchRequest body)
    {
        foreach (var topic in body.Topics)
        {
            request.Connection.Refresh.OnFetch(topic.Name, topic.Id);
        }

        // Epoch 0 replaces the connection's session, and -1 only closes it.
        if (body.SessionEpoch is not (0 or -1))
        {
            return await ContinueAsync(request, body);
        }

        _sessions.Remove(request.Connection);

        var total = body.Topics.Sum(static topic => topic.Partitions.Length);
        var slots = new List<Slot>(total);
        var topics = Array.ConvertAll(body.Topics, topic => Resolve(request, body, topic, slots));

        // An error is reported at once.
        await ReadAsync(request, slots.Count == total ? body : body with { MaxWaitMs = 0 }, slots);
        var sessionId = body.SessionEpoch == 0 ? Open(request, body, topics) : 0;
        return new(request.ThrottleMs, KafkaError.None, sessionId, topics);
    }

    /// <returns>The session's id, or 0 if there is no room for it.</returns>
    private int Open(KafkaRequest request, FetchRequest body, FetchResponse.Topic[] sent)
    {
        if (_fetch.Sets.TryEnter(request.Connection.Caller, ServedSession.SizeOf(body)) is not { } set)
        {
            return 0;
        }

        set.Clear();
        set.Exit();
        return _sessions.GetOrAdd(request.Connection, new ServedSession(request.Version, body, sent)).Id;
    }

    private async Task<FetchResponse> ContinueAsync(KafkaRequest request, FetchRequest body)
    {
        _sessions.TryGetValue(request.Connection, out var session);
        var refusal = session?.Advance(request.Version, body) ?? KafkaError.FetchSessionIdNotFound;
        if (refusal != KafkaError.None)
        {
            return new(request.ThrottleMs, refusal, 0, []);
        }

        if (_fetch.Sets.TryEnter(request.Connection.Caller, session!.SizeWith(body)) is not { } set)
        {
            _sessions.Remove(request.Connection);
            return new(request.ThrottleMs, KafkaError.FetchSessionIdNotFound, 0, []);
        }

        var results = session.Apply(request, body, set)
            .ConvertAll(one => (one.Partition, Result: Failed(body, one.Partition.Asked.Index, one.Error)));
        var waiting = results.Count == 0 ? body : body with { MaxWaitMs = 0 };
        await ReadAsync(request, waiting, (call, limits) => _fetch.Fetch(call, set, limits), (call, exporter) =>
        {
            foreach (var partition in call.Code == ErrorCode.None ? [] : session.Watched)
            {
                results.Add((partition, Failed(body, partition.Asked.Index, KafkaErrors.OfPartition(call.Code))));
            }

            foreach (var fetched in call.Fetched)
            {
                var partition = session.Find(fetched);
                var error = partition.Check(request, out var name);
                var asked = partition.Asked;
                var result = error == KafkaError.None
                    ? Answer(body, new(name, asked.Index, asked.Offset, asked.MaxBytes), fetched, exporter)
                    : Failed(body, asked.Index, error);
                results.Add((partition, result));
            }
        });
        var topics =
            from one in results
            where one.Partition.TakeNews(one.Result)
            group one.Result by (one.Partition.TopicName, one.Partition.TopicId) into same
            select new FetchResponse.Topic(same.Key.TopicName, same.Key.TopicId, [.. same]);
        return new(request.ThrottleMs, KafkaError.None, session.Id, [.. topics]);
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

    private Task ReadAsync(KafkaRequest request, FetchRequest body, List<Slot> slots) => ReadAsync(
        request,
        body,
        (call, limits) => Start(call, limits, slots, request.Connection.FetchExpansion),
        (call, exporter) =>
        {
            for (var i = 0; i < slots.Count; i++)
            {
                var (wanted, results, index) = slots[i];
                results[index] = i < call.Fetched.Count
                    ? Answer(body, wanted, call.Fetched[i], exporter)
                    : Failed(body, wanted.Partition, KafkaErrors.OfPartition(call.Code));
            }
        });

    private async Task ReadAsync(
        KafkaRequest request,
        FetchRequest body,
        Action<KafkaCall, FetchLimits> start,
        Action<KafkaCall, FetchExporter> export)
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
            var expansion = request.Connection.FetchExpansion;
            var minBytes = Math.Min(body.MinBytes, Math.Max(1, body.MinBytes / expansion));
            start(call, new(body.MaxWaitMs, minBytes, bytesMax / expansion, body.Rack));

            // Transcoding must not run on the thread of a shard or a socket.
            await call.Done.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            export(call, exporter);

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
    private void Start(KafkaCall call, FetchLimits limits, List<Slot> slots, int expansion)
    {
        var rented = ArrayPool<FetchPartition>.Shared.Rent(slots.Count);
        var wanted = rented.AsSpan(0, slots.Count);
        for (var i = 0; i < wanted.Length; i++)
        {
            wanted[i] = slots[i].Wanted with { MaxBytes = Math.Max(1, slots[i].Wanted.MaxBytes / expansion) };
        }

        _fetch.Fetch(call, wanted, limits.MaxWaitMs, limits.MinBytes, limits.MaxBytes, limits.Rack);
        wanted.Clear();
        ArrayPool<FetchPartition>.Shared.Return(rented);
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
