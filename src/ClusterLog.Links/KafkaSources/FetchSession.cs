using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// The client's side of an incremental fetch session (KIP-227). A request names only the partitions that changed, and
/// so does its response. If the broker declines a session, every request is a full one.
/// </summary>
internal sealed class FetchSession
{
    /// <summary>Constant, so that it never causes an update. The request's limit is the one that counts.</summary>
    private const int PartitionBytesMax = 8 << 20;

    private const int Consumer = -1;
    private const sbyte ReadCommitted = 1;

    private readonly Dictionary<TopicPartition, Entry> _entries = [];
    private readonly Dictionary<Guid, string> _names = [];
    private int _id;
    private int _epoch;
    private long _round;
    private bool _usesIds;

    /// <summary>Makes the next request a full one, which also closes the broker's session.</summary>
    /// <param name="isKnown">False if the broker no longer has the session.</param>
    public void Reset(bool isKnown = true) => (_id, _epoch) = (isKnown ? _id : 0, 0);

    /// <summary>The next request. Either <see cref="Accept"/> or <see cref="Reset"/> must follow.</summary>
    public FetchRequest Next(IReadOnlyList<Wanted> wanted, bool usesIds, int bytesMax, TimeSpan wait)
    {
        var isRecreated = wanted.Any(one =>
            _entries.TryGetValue(one.Partition, out var known) && known.Wanted.TopicId != one.TopicId);
        if (_epoch == 0 || usesIds != _usesIds || isRecreated)
        {
            (_epoch, _usesIds) = (0, usesIds);
            _entries.Clear();
            _names.Clear();
        }

        _round++;
        var changed = new List<Wanted>();
        foreach (var one in wanted)
        {
            if (!_entries.TryGetValue(one.Partition, out var entry))
            {
                _entries[one.Partition] = entry = new();
                _names[one.TopicId] = one.Partition.Topic;
            }

            if (entry.Wanted != one)
            {
                changed.Add(one);
            }

            (entry.Wanted, entry.Round, entry.Answer) = (one, _round, null);
        }

        var waitMs = (int)wait.TotalMilliseconds;
        return new(Consumer, waitMs, 1, bytesMax, ReadCommitted, _id, _epoch, TopicsOf(changed), Forget(), "");
    }

    public void Accept(FetchResponse response)
    {
        (_id, _epoch) = (response.SessionId, response.SessionId == 0 ? 0 : (_epoch % int.MaxValue) + 1);
        foreach (var topic in response.Topics)
        {
            var name = _usesIds ? _names.GetValueOrDefault(topic.Id, "") : topic.Name;
            foreach (var answer in topic.Partitions)
            {
                if (_entries.TryGetValue(new(name, answer.Index), out var entry))
                {
                    entry.Answer = answer;
                    entry.Range = answer is { Error: KafkaError.None, HighWatermark: >= 0 }
                        ? OffsetQueries.RangeOf(answer.LogStartOffset, answer.LastStableOffset, answer.HighWatermark)
                        : null;
                }
            }
        }
    }

    /// <summary>Takes a partition's part of the last response and its range. Either may be missing.</summary>
    public (FetchResponse.Partition? Answer, SourceRange? Range) Take(TopicPartition partition)
    {
        var entry = _entries[partition];
        (var answer, entry.Answer) = (entry.Answer, null);
        return (answer, entry.Range);
    }

    // Brokers fill a response in the order of the request, so only neighbors share a topic's element.
    private static FetchRequest.Topic[] TopicsOf(List<Wanted> changed)
    {
        var topics = new List<FetchRequest.Topic>();
        for (var at = 0; at < changed.Count; at += topics[^1].Partitions.Length)
        {
            var first = changed[at];
            var partitions = changed.Skip(at)
                .TakeWhile(one => one.Partition.Topic == first.Partition.Topic)
                .Select(static one => new FetchRequest.Partition(
                    one.Partition.Partition, one.LeaderEpoch, one.Offset, -1, -1, PartitionBytesMax));
            topics.Add(new(first.Partition.Topic, first.TopicId, [.. partitions]));
        }

        return [.. topics];
    }

    private FetchRequest.ForgottenTopic[] Forget()
    {
        var unwanted = _entries.Values.Where(entry => entry.Round != _round).Select(static one => one.Wanted).ToList();
        unwanted.ForEach(one => _entries.Remove(one.Partition));
        return
        [
            .. from one in unwanted
               group one.Partition.Partition by (one.Partition.Topic, one.TopicId) into topic
               select new FetchRequest.ForgottenTopic(topic.Key.Topic, topic.Key.TopicId, [.. topic]),
        ];
    }

    internal readonly record struct Wanted(TopicPartition Partition, Guid TopicId, long Offset, int LeaderEpoch);

    private sealed class Entry
    {
        public Wanted Wanted { get; set; }

        public long Round { get; set; }

        public FetchResponse.Partition? Answer { get; set; }

        public SourceRange? Range { get; set; }
    }
}
