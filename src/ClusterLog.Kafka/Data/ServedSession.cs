using System.Security.Cryptography;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Kafka.Data;

/// <summary>
/// An incremental fetch session (KIP-227). Requests name only the partitions that have changed, and responses only
/// those with news. A connection has at most one, which ends with it. One request at a time.
/// </summary>
internal sealed class ServedSession
{
    private readonly Dictionary<(string Name, Guid Id, int Index), SessionPartition> _all = [];

    // Invariant: each partition is either in _watched, and so in the connection's set, or in _unchecked.
    private readonly Dictionary<(string Topic, int Index), SessionPartition> _watched = [];
    private readonly List<SessionPartition> _unchecked = [];
    private readonly bool _usesIds;
    private int _nextEpoch = 1;
    private long _bytes;

    /// <summary>Starts from a full request and its response.</summary>
    public ServedSession(short version, FetchRequest body, FetchResponse.Topic[] sent)
    {
        _usesIds = version >= FetchRequest.TopicIdsSince;
        foreach (var (topic, results) in body.Topics.Zip(sent))
        {
            foreach (var (asked, result) in topic.Partitions.Zip(results.Partitions))
            {
                Put(topic, asked, set: null).TakeNews(result);
            }
        }
    }

    public int Id { get; } = RandomNumberGenerator.GetInt32(1, int.MaxValue);

    public IReadOnlyCollection<SessionPartition> Watched => _watched.Values;

    /// <summary>The memory of the request's partitions, in a session and in its set.</summary>
    public static long SizeOf(FetchRequest body) => body.Topics.Sum(one => SizeOf(one.Name) * one.Partitions.Length);

    /// <summary>The most memory that it takes after this request.</summary>
    public long SizeWith(FetchRequest body) => _bytes + body.Topics.Sum(topic =>
        SizeOf(topic.Name) * topic.Partitions.Count(one => !_all.ContainsKey((topic.Name, topic.Id, one.Index))));

    /// <summary>Checks that the request is the next one.</summary>
    public KafkaError Advance(short version, FetchRequest body)
    {
        if (body.SessionId != Id || _usesIds != (version >= FetchRequest.TopicIdsSince))
        {
            return KafkaError.FetchSessionIdNotFound;
        }

        if (body.SessionEpoch != _nextEpoch)
        {
            return KafkaError.InvalidFetchSessionEpoch;
        }

        _nextEpoch = _nextEpoch == int.MaxValue ? 1 : _nextEpoch + 1;
        return KafkaError.None;
    }

    /// <summary>Brings the set up to date. Returns the partitions that cannot be read, which stay out of it.</summary>
    public List<(SessionPartition Partition, KafkaError Error)> Apply(
        KafkaRequest request, FetchRequest body, FetchSet set)
    {
        foreach (var topic in body.Topics)
        {
            Array.ForEach(topic.Partitions, asked => Put(topic, asked, set));
        }

        foreach (var topic in body.Forgotten)
        {
            Array.ForEach(topic.Partitions, index => Forget((topic.Name, topic.Id, index), set));
        }

        List<(SessionPartition, KafkaError)> failed = [];
        for (var i = 0; i < _unchecked.Count; i++)
        {
            var partition = _unchecked[i];
            if (!partition.IsForgotten && Watch(request, partition, set) is not KafkaError.None and var error)
            {
                failed.Add((partition, error));
            }
        }

        _unchecked.Clear();
        _unchecked.AddRange(failed.Select(static one => one.Item1));
        return failed;
    }

    public SessionPartition Find(in FetchedPartition fetched) => _watched[(fetched.Topic, fetched.Partition)];

    private static long SizeOf(string topic) => 2 * FetchSet.SizeOf(topic);

    private SessionPartition Put(FetchRequest.Topic topic, FetchRequest.Partition asked, FetchSet? set)
    {
        var key = (topic.Name, topic.Id, asked.Index);
        if (_all.TryGetValue(key, out var known))
        {
            Unwatch(known, set);
            known.Asked = asked;
            return known;
        }

        _bytes += SizeOf(topic.Name);
        _unchecked.Add(_all[key] = new(topic.Name, topic.Id, asked));
        return _unchecked[^1];
    }

    private void Forget((string Name, Guid, int) key, FetchSet set)
    {
        if (_all.Remove(key, out var partition))
        {
            _bytes -= SizeOf(key.Name);
            partition.IsForgotten = true;
            Unwatch(partition, set);
        }
    }

    private KafkaError Watch(KafkaRequest request, SessionPartition partition, FetchSet set)
    {
        var error = partition.Check(request, out var name);
        if (error != KafkaError.None)
        {
            return error;
        }

        // The session can still have a deleted topic of this name, by its id.
        var asked = partition.Asked;
        if (_watched.TryGetValue((name, asked.Index), out var earlier))
        {
            Unwatch(earlier, set);
        }

        _watched[(name, asked.Index)] = partition;
        partition.WatchedAs = name;
        var bytesMax = Math.Max(1, asked.MaxBytes / request.Connection.FetchExpansion);
        set.Update(new(name, asked.Index, asked.Offset, bytesMax) { TopicId = partition.TopicId });
        return KafkaError.None;
    }

    private void Unwatch(SessionPartition partition, FetchSet? set)
    {
        if (partition.WatchedAs is { } name)
        {
            _watched.Remove((name, partition.Asked.Index));
            set!.Remove(name, partition.Asked.Index);
            partition.WatchedAs = null;
            _unchecked.Add(partition);
        }
    }
}
