using System.Collections.Immutable;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Metadata;

/// <summary>
/// What is known of brokers, topics and leaders. Brokers tell of changes as they happen, to a <see cref="MetadataWatch"/>; where
/// they are too old for that, or in vain, they are asked by whoever found something to be out of date. All who ask at the same
/// time share one request. Thread safe.
/// </summary>
internal sealed partial class MetadataCache : IAsyncDisposable
{
    // A topic that was just created may not have reached every broker: that many answers say it does not exist before
    // it is believed. With the default pauses that takes about a second.
    private const int UnknownTopicAnswersMax = 6;

    // A grant reaches the brokers sooner than a new topic gets its leaders.
    private const int DeniedAnswersMax = 3;

    // With the default pauses that is a little over a second: by then a new leader is there, and was told of.
    private const int FailuresInVain = 5;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly ClusterLogClientOptions _options;
    private readonly ConnectionPool _connections;
    private readonly Backoff _backoff;
    private readonly BrokerAddress[] _bootstrap;
    private readonly MetadataWatch _watch;

    private readonly UsedTopics _used = new();
    private ImmutableHashSet<string> _topics = [];
    private volatile ClusterSnapshot _current = ClusterSnapshot.Empty;
    private Task<ClusterSnapshot>? _refresh;
    private int _rotation;
    private long _askedAt;

    public MetadataCache(ClusterLogClientOptions options, ConnectionPool connections, Backoff backoff, ILogger logger)
    {
        _options = options;
        _connections = connections;
        _backoff = backoff;
        _continuity = new ClusterContinuity(options.TimeProvider);
        _bootstrap = options.ParseBootstrap();
        _rotation = backoff.Choose(_bootstrap.Length);
        _watch = new MetadataWatch(this, options, connections, backoff, logger);
    }

    /// <summary>
    /// Told of all that is new, on any thread, which must not be blocked. As long as anyone listens, brokers are asked to tell.
    /// </summary>
    public event Action? Changed;

    /// <summary>All that is known.</summary>
    public ClusterSnapshot Current => _current;

    /// <summary>Whether anyone wants to hear of changes.</summary>
    public bool HasListeners => Changed is not null;

    /// <summary>
    /// Asks one broker after another until one answers, or joins those who are asking. Fails with a transient error if
    /// none answers.
    /// </summary>
    public Task<ClusterSnapshot> RefreshAsync()
    {
        lock (_gate)
        {
            if (_closing.IsCancellationRequested)
            {
                return Task.FromException<ClusterSnapshot>(new ObjectDisposedException(ObjectNames.Client));
            }

            if (_refresh is null or { IsCompleted: true })
            {
                _refresh = AskInTurnAsync(_closing.Token);
            }

            return _refresh;
        }
    }

    /// <summary>
    /// For who has met something that is out of date, so many times in a row: completes when it is worth a look at what is known.
    /// Where brokers tell of changes by themselves, they are asked only by who has waited for that in vain.
    /// </summary>
    public Task CatchUpAsync(int failures) =>
        _watch.IsTold && failures < FailuresInVain ? Task.CompletedTask : RefreshAsync();

    /// <summary>
    /// Where brokers do not tell of changes by themselves: asks anew if the last answer is too old and anybody uses a topic. Nobody
    /// waits for it.
    /// </summary>
    public void KeepFresh()
    {
        var age = _options.TimeProvider.GetElapsedTime(Interlocked.Read(ref _askedAt));
        if (!_watch.IsTold && age >= _options.MetadataAgeMax && !ReferenceEquals(_current, ClusterSnapshot.Empty))
        {
            var asking = RefreshAsync();

            // Who needs to know asks again, and hears then why nobody answers.
            asking.GetAwaiter().OnCompleted(() => _ = asking.Exception);
        }
    }

    /// <summary>A broker has said who leads a partition; what is no news is passed over.</summary>
    public void Learn(TopicPartition partition, LeaderHint hint)
    {
        var leader = new PartitionLeader(hint.BrokerId, hint.Term, new BrokerAddress(hint.Host, hint.Port));
        bool isNews;
        lock (_gate)
        {
            var known = _current;
            _current = known.With(partition, leader);
            isNews = _current != known;
        }

        if (isNews)
        {
            Changed?.Invoke();
        }
    }

    /// <summary>A topic is asked about from now on, whether it is there or not.</summary>
    public void Watch(string topic)
    {
        lock (_gate)
        {
            _topics = _topics.Add(topic);
            Array.ForEach(_used.Add(topic, _current), Forget);
        }

        _watch.Follow(topic);
    }

    /// <summary>Has changes of the brokers reported to <see cref="Changed"/>, even if no topic is in use.</summary>
    public void WatchBrokers() => _watch.Follow(topic: null);

    /// <summary>Stops asking about a deleted topic, until it is watched again.</summary>
    public void Unwatch(string topic)
    {
        lock (_gate)
        {
            _used.Remove(topic);
            Forget(topic);
        }
    }

    /// <summary>
    /// The topic, which is asked about from now on. Tries until it is known, and fails if it does not exist, or with
    /// the last error after the request timeout.
    /// </summary>
    public async Task<MetadataTopic> GetTopicAsync(string name, CancellationToken cancellationToken)
    {
        var start = _options.TimeProvider.GetTimestamp();
        var unknownAnswers = 0;
        for (var failures = 1; ; failures++)
        {
            lock (_gate)
            {
                // Each time: somebody else may have given it up meanwhile.
                _topics = _topics.Add(name);
            }

            ClusterLogException error;
            try
            {
                var topic = Current.FindTopic(name) is { Error: ErrorCode.None } known
                    ? known
                    : (await RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false)).FindTopic(name);
                if (topic is { Error: ErrorCode.None, Partitions.Count: > 0 })
                {
                    Watch(name);
                    return topic;
                }

                unknownAnswers += topic is null ? 0 : 1;
                error = TopicErrors.Of(name, topic?.Error ?? ErrorCode.UnknownTopic);
            }
            catch (ClusterLogException refreshError) when (refreshError.IsTransient)
            {
                error = refreshError;
            }

            var answersMax = error.Code == ErrorCode.AccessDenied ? DeniedAnswersMax : UnknownTopicAnswersMax;
            if (unknownAnswers >= answersMax || _options.TimeProvider.GetElapsedTime(start) >= _connections.Patience)
            {
                Forget(name);
                throw error;
            }

            await _backoff.DelayAsync(failures, error.RetryAfter, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Every broker that is known, and the bootstrap addresses: those of the last answer first, another of them at the
    /// front each time.
    /// </summary>
    public IReadOnlyList<BrokerAddress> GetCandidates()
    {
        var known = Current.Brokers.Values.ToArray();
        var turn = Interlocked.Increment(ref _rotation) & int.MaxValue;
        return [.. Rotate(known, turn).Concat(Rotate(_bootstrap, turn)).Distinct().OrderBy(Rank)];
    }

    /// <summary>Ends what is being asked.</summary>
    public async ValueTask DisposeAsync()
    {
        Task? refresh;
        lock (_gate)
        {
            _closing.Cancel();
            refresh = _refresh;
        }

        try
        {
            await (refresh ?? Task.CompletedTask).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // Whoever waits for the answer hears of it.
        }

        await _watch.DisposeAsync().ConfigureAwait(false);
    }

    private static IEnumerable<BrokerAddress> Rotate(BrokerAddress[] addresses, int turn) =>
        addresses.Select((_, i) => addresses[(int)((i + (uint)turn) % addresses.Length)]);

    // Brokers that are connected come first: a host that is down may take the whole connect timeout to show it.
    private int Rank(BrokerAddress address) =>
        IsSilent(address) ? 2 : address == _options.OwnBroker ? -1 : _connections.IsConnected(address) ? 0 : 1;

    private void Forget(string name)
    {
        lock (_gate)
        {
            if (_used.Contains(name))
            {
                return;
            }

            _topics = _topics.Remove(name);
            _current = _current.Without(name);
            Restart();
        }
    }

    /// <summary>
    /// A broker that does not know of a leader may be the only one: it may be cut off from the others. Who is connected is
    /// asked in turn, so that one more of them is asked the next time; nobody waits for it, since it may be down.
    /// </summary>
    private void ReachAnother()
    {
        foreach (var another in GetCandidates().Where(address => !_connections.IsConnected(address)).Take(1))
        {
            // The pool keeps the attempt, and whoever asks for that broker hears what has become of it.
            _ = _connections.GetAsync(another);
        }
    }

    private async Task<ClusterSnapshot> AskInTurnAsync(CancellationToken cancellationToken)
    {
        // The caller holds the lock.
        await Task.Yield();
        var topics = Topics;
        ForgetDenials(topics);
        Interlocked.Exchange(ref _askedAt, _options.TimeProvider.GetTimestamp());
        var errors = new List<ClusterLogException>();
        foreach (var address in GetCandidates())
        {
            try
            {
                var connection = await _connections.GetAsync(address).WaitAsync(cancellationToken).ConfigureAwait(false);
                await AskAsync(connection, topics, wait: TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
                var current = Current;
                if (!current.KnowsAllLeaders)
                {
                    ReachAnother();
                }

                return current;
            }
            catch (ClusterLogException error)
            {
                errors.Add(error);
            }
        }

        throw NoMetadata(errors);
    }
}
