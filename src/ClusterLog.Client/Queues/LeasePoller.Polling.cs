using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <content>Who is asked, and for how much.</content>
internal sealed partial class LeasePoller
{
    // Who stops waits for so long: a broker that is being asked may still lease records, which must not be lost until their leases are over.
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(500);

    private readonly List<LeasePoll> _underWay = [];

    private void TakeTopics()
    {
        if (_topics.Take() is { } error)
        {
            _lastError = error.IsTransient ? error : throw error;
        }
    }

    private void LookForTopics(long now, CancellationToken cancellationToken)
    {
        if (_topics.IsPattern && _readers.Wanted > 0 && _topics.IsLookDue(now, _readers.LastOver(now)))
        {
            _running.Add(_topics.LookAsync(now, cancellationToken));
        }
    }

    private void StartPolls(long now)
    {
        var wanted = Math.Min(_readers.Wanted, _options.InFlightMax - _leases.Count);
        if (wanted <= 0)
        {
            return;
        }

        var snapshot = _access.Metadata.Current;
        _topics.Follow(snapshot);
        var free = new Dictionary<BrokerAddress, List<PolledPartition>>();
        var leaders = new HashSet<BrokerAddress>();
        var leaderless = new List<PolledPartition>();
        foreach (var partition in _topics.Partitions)
        {
            var leader = snapshot.FindLeader(partition.Id);
            if (leader is not null)
            {
                leaders.Add(leader.Address);
            }

            if (!partition.IsFree(leader, now))
            {
                continue;
            }

            (partition.Poll, partition.Leader) = (null, leader);
            if (leader is null)
            {
                leaderless.Add(partition);
                continue;
            }

            if (!free.TryGetValue(leader.Address, out var partitions))
            {
                free.Add(leader.Address, partitions = []);
            }

            partitions.Add(partition);
        }

        if (leaderless.Count > 0)
        {
            Pause(leaderless, NoLeader(snapshot, leaderless[0].Id));
        }

        // Each is asked for its part of what is wanted: all of them may have it.
        var ofEach = (int)Math.Min(int.MaxValue, (wanted + leaders.Count - 1) / Math.Max(1, leaders.Count));
        foreach (var (broker, partitions) in free)
        {
            StartPoll(broker, partitions, ofEach - SpareRecordsOf(broker, ofEach), now);
        }

        StartSpares(ofEach, now);
        _isAskingAll = _underWay.Count > 0 && _topics.Partitions.TrueForAll(static partition => partition.Poll is not null);
    }

    /// <summary>
    /// Asks a broker for records of these partitions: at once, for those whose time is over and who do not know yet that there are none, else
    /// for as long as somebody waits. If it is being asked about others of its own already, both end at the same time, and then all go
    /// together.
    /// </summary>
    private void StartPoll(BrokerAddress broker, List<PolledPartition> partitions, int recordsMax, long now)
    {
        var lastOver = _readers.LastOver(now);
        var until = partitions.TrueForAll(partition => partition.WasEmptyAt(lastOver)) ? _readers.NextEnd(now) : now;
        var other = _underWay.Find(poll => poll.Broker == broker && !poll.IsSpare);
        if (until is null || other?.EndsAt <= now)
        {
            return;
        }

        if (recordsMax <= 0 || (until <= now && SpareAt(broker) is not null))
        {
            // The spare has asked for all that is wanted, or may be getting what this one would say is not there. Its answer wakes the loop.
            return;
        }

        var endsAt = Math.Min(Math.Min(until.Value, other?.EndsAt ?? long.MaxValue), _access.Time.GetTimestampIn(WaitMax));

        // Who gave last is asked last.
        PolledPartition[] ordered = [.. partitions.OrderBy(static partition => partition.GaveAt)];
        var poll = new LeasePoll(broker, ordered, now, endsAt) { RecordsMax = recordsMax };
        Array.ForEach(ordered, partition => partition.Poll = poll);
        Send(poll);
    }

    private void Send(LeasePoll poll)
    {
        _underWay.Add(poll);
        var wait = _access.Time.GetTimeUntil(poll.EndsAt);
        var request = new ReceiveRequest(
            _subscription,
            ToTopics(poll.Partitions),
            (int?)_options.Lease?.TotalMilliseconds ?? -1,
            (int)wait.TotalMilliseconds,
            poll.RecordsMax,
            _options.ReceiveBytesMax)
        {
            Isolates = _options.IsForHandlers,
        };
        _running.Add(PollAsync(poll, request, wait + _access.Options.RequestTimeout));
    }

    /// <summary>In their order: a topic comes more than once where partitions of others stand in between.</summary>
    private static List<TopicPartitions> ToTopics(PolledPartition[] ordered)
    {
        var topics = new List<TopicPartitions>();
        for (var (first, end) = (0, 0); first < ordered.Length; first = end)
        {
            var topic = ordered[first].Id.Topic;
            end = Array.FindIndex(ordered, first, partition => partition.Id.Topic != topic) is var other and >= 0 ? other : ordered.Length;
            topics.Add(new TopicPartitions(topic, Array.ConvertAll(ordered[first..end], static partition => partition.Id.Partition)));
        }

        return topics;
    }

    private async Task PollAsync(LeasePoll poll, ReceiveRequest request, TimeSpan timeout)
    {
        try
        {
            var connection = await _access.Connections.GetAsync(poll.Broker, Lane.Workers).WaitAsync(_access.Stopping).ConfigureAwait(false);
            var answer = await connection.SendAsync<ReceiveRequest, ReceiveResponse>(request, timeout, _access.Stopping)
                .ConfigureAwait(false);
            poll.Given = answer.Leases.Count > 0 ? answer : null;
        }
        catch (ClusterLogException error)
        {
            poll.Error = error;
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            poll.Error = new ClusterLogException(ErrorCode.ShuttingDown, error.Message, error);
        }

        _answered.Enqueue(poll);
        _signal.Set();
    }
}
