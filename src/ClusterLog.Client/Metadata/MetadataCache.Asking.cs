using System.Collections.Immutable;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Metadata;

/// <content>What brokers are asked: each for what it has not told yet.</content>
internal sealed partial class MetadataCache
{
    // Dropping a topic makes brokers send all others again, so half of these are dropped at a time.
    private const int ChangedTopicsMax = 64;

    // The topics that this client has changed, oldest first.
    private readonly List<string> _changed = [];
    private readonly Dictionary<BrokerAddress, Told> _told = [];
    private readonly ClusterContinuity _continuity;
    private int _restarts;
    private (BrokerAddress Broker, long ReportedAt)? _silent;

    /// <summary>The cluster's unique id; 0 while it is unknown.</summary>
    public long ClusterUniqueId
    {
        get
        {
            lock (_gate)
            {
                return _continuity.ClusterId;
            }
        }
    }

    /// <summary>The topics that are asked about.</summary>
    public ImmutableHashSet<string> Topics
    {
        get
        {
            lock (_gate)
            {
                return _topics;
            }
        }
    }

    /// <summary>
    /// Whether this broker last told of partitions of which it knows no leader: it may be cut off from the others, whatever those
    /// have told meanwhile.
    /// </summary>
    public bool LacksLeaders(BrokerAddress broker)
    {
        lock (_gate)
        {
            return _told.TryGetValue(broker, out var told)
                && told.Leaderless.Any(partition => _current.FindPartition(partition) is not null);
        }
    }

    /// <summary>
    /// Asks one broker for what has changed of these topics, or for everything where it is too old for that. It may wait so long
    /// for something to change. True if it had anything to tell.
    /// </summary>
    public async Task<bool> AskAsync(
        BrokerConnection broker, ImmutableHashSet<string> topics, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (!broker.Serves<WatchMetadataRequest>())
        {
            var all = await broker.SendAsync<MetadataRequest, MetadataResponse>(
                new MetadataRequest([.. topics]), _options.RequestTimeout, cancellationToken).ConfigureAwait(false);
            lock (_gate)
            {
                // What others tell from here on may not add to this.
                Restart();
                _current = _current.With(all);
            }

            Changed?.Invoke();
            return true;
        }

        Told told;
        int restarts;
        lock (_gate)
        {
            told = _told.GetValueOrDefault(broker.Address) ?? Told.Nothing;
            restarts = _restarts;
        }

        var isSame = ReferenceEquals(topics, told.Topics);
        var request = new WatchMetadataRequest(
            told.Source,
            told.Version,
            isSame ? [.. topics] : [.. topics.Where(told.Topics.Contains)],
            isSame ? [] : [.. topics.Where(topic => !told.Topics.Contains(topic))],
            (int)wait.TotalMilliseconds);
        var answer = await broker.SendAsync<WatchMetadataRequest, WatchMetadataResponse>(
            request, wait + _options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            // What it adds to may have been let go of meanwhile: then this broker is asked for everything.
            if (_restarts == restarts)
            {
                var replaces = _continuity.Observe(answer);
                if (replaces || TakesALeaderAway(answer.Metadata))
                {
                    // Others may know it still, and would not tell it a second time.
                    Restart();
                }

                _told[broker.Address] = After(answer, topics, answer.IsWhole ? [] : told.Leaderless);
                _current = (replaces ? ClusterSnapshot.Empty : _current).With(Dated(answer.Metadata));
            }
        }

        var hasNews = answer.Metadata.Topics.Count > 0 || answer.Metadata.Brokers.Count > 0;
        if (hasNews)
        {
            Changed?.Invoke();
        }

        return hasNews;
    }

    /// <summary>
    /// Watches a topic that this client has created or changed, so that a lagging broker cannot hide that change.
    /// Unless the topic is used, later changes of other topics displace it.
    /// </summary>
    public void WatchChanged(string topic)
    {
        lock (_gate)
        {
            _changed.Remove(topic);
            if (_changed.Count == ChangedTopicsMax)
            {
                _changed.GetRange(0, ChangedTopicsMax / 2).ForEach(Forget);
                _changed.RemoveRange(0, ChangedTopicsMax / 2);
            }

            _changed.Add(topic);
            _topics = _topics.Add(topic);
        }

        _watch.Follow(topic);
    }

    /// <summary>Watches a topic again if it was dropped after its deletion, because its name may be reused.</summary>
    public void KeepWatching(string topic)
    {
        if (Current.FindTopic(topic) is null)
        {
            Watch(topic);
        }
    }

    /// <summary>As <see cref="GetTopicAsync"/>, for callers that keep the topic's id: refreshes an entry that no watch keeps current.</summary>
    public async Task<MetadataTopic> GetCurrentTopicAsync(string name, CancellationToken cancellationToken)
    {
        if (!_watch.IsTold && Current.FindTopicId(name) != Guid.Empty)
        {
            try
            {
                await RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                // The cached entry is safe to use: brokers check its id.
            }
        }

        return await GetTopicAsync(name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A broker may be frozen: it is asked last for a while. If the watch is on it, another is asked in the background.</summary>
    public void RefreshWithout(BrokerAddress silent)
    {
        lock (_gate)
        {
            _silent = (silent, _options.TimeProvider.GetTimestamp());
        }

        if ((_watch.Broker ?? silent) == silent && Current.Brokers.Count > 1)
        {
            // The caller asks again while the broker stays silent, so a failure needs no handling.
            var asking = RefreshAsync();
            asking.GetAwaiter().OnCompleted(() => _ = asking.Exception);
        }
    }

    // Brokers report changes of topics, not of rights. Without this, a denial would outlast the grant that ends it.
    private void ForgetDenials(ImmutableHashSet<string> topics)
    {
        lock (_gate)
        {
            foreach (var topic in topics.Where(name => _current.FindTopic(name)?.Error == ErrorCode.AccessDenied))
            {
                _current = _current.Without(topic);
                Restart();
            }
        }
    }

    private bool IsSilent(BrokerAddress address)
    {
        lock (_gate)
        {
            return _silent is var (broker, reportedAt) && broker == address
                && _options.TimeProvider.GetElapsedTime(reportedAt) < _options.ConnectTimeout;
        }
    }

    /// <summary>Whether a broker knows no leader in a term of which one is known. The caller holds the lock.</summary>
    private bool TakesALeaderAway(MetadataResponse told) => told.Topics.Any(topic => topic.Partitions.Any(partition =>
        partition.LeaderId == 0
        && _current.FindPartition(new TopicPartition(topic.Name, partition.Partition)) is { LeaderId: not 0 } known
        && known.LeaderTerm == partition.LeaderTerm));

    private static Told After(WatchMetadataResponse answer, ImmutableHashSet<string> topics, HashSet<TopicPartition> leaderless)
    {
        foreach (var topic in answer.Metadata.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var id = new TopicPartition(topic.Name, partition.Partition);
                _ = partition.LeaderId == 0 ? leaderless.Add(id) : leaderless.Remove(id);
            }
        }

        return new Told(answer.Source, answer.Version, topics, leaderless);
    }

    /// <summary>A topic that is not there is dated too: it was created later, or deleted before.</summary>
    private static MetadataResponse Dated(MetadataResponse told) => told with
    {
        Topics = [.. told.Topics.Select(topic =>
            topic.Error == ErrorCode.None ? topic : topic with { CreatedAt = told.MetadataVersion })],
    };

    /// <summary>The next question to each broker is for everything. The caller holds the lock.</summary>
    private void Restart()
    {
        _restarts++;
        _told.Clear();
    }

    /// <summary>
    /// What one broker has told: its own mark for that, of which topics it was, and the partitions of which it knows no leader.
    /// </summary>
    private sealed record Told(
        long Source, long Version, ImmutableHashSet<string> Topics, HashSet<TopicPartition> Leaderless)
    {
        public static Told Nothing => new(0, 0, [], []);
    }

    private static ClusterLogException NoMetadata(List<ClusterLogException> errors) =>
        errors.Find(static error => error.Code is ErrorCode.AuthenticationRequired or ErrorCode.AuthenticationFailed)
        ?? new ClusterLogException(
            ErrorCode.MetadataNotAvailable,
            "Cannot get the cluster's metadata from any broker: "
            + string.Join(" ", errors.Select(static error => error.Message)))
        {
            IsUnanswered = errors.TrueForAll(static error => error.IsUnanswered),
        };
}
