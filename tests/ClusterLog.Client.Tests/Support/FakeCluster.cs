using System.Collections.Concurrent;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Tests.Support;

/// <summary>
/// Brokers on ephemeral ports of this machine that speak the real protocol over a log in memory, and do wrong what a
/// test tells them to. All state is guarded by <see cref="Gate"/>.
/// </summary>
internal sealed class FakeCluster : IAsyncDisposable
{
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _nextProducerId = 100;

    public FakeCluster(int brokers = 1)
    {
        Brokers = [.. Enumerable.Range(1, brokers).Select(id => new FakeBroker(this, id))];
    }

    public Lock Gate { get; } = new();

    public IReadOnlyList<FakeBroker> Brokers { get; }

    public Dictionary<string, FakePartition[]> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>How topics have grown in key order. Set with <see cref="Split"/>.</summary>
    public Dictionary<string, MetadataSplits> Splits { get; } = new(StringComparer.Ordinal);

    /// <summary>Told of the offset of each fetch before it is served.</summary>
    public Action<long>? BeforeFetch { get; set; }

    /// <summary>Called with the time that a ListOffsets request asks for, before it is answered.</summary>
    public Action<long>? BeforeLookup { get; set; }

    /// <summary>The brokers whose version predates queues and expiry times.</summary>
    public HashSet<int> WithoutExpiry { get; } = [];

    /// <summary>The settings that topics were created with.</summary>
    public Dictionary<string, IReadOnlyList<KeyValuePair<string, string>>> TopicConfigs { get; } = new(StringComparer.Ordinal);

    /// <summary>One is taken by each produce request; without any they succeed.</summary>
    public ConcurrentQueue<ProduceFault> ProduceFaults { get; } = new();

    /// <summary>One is taken by each admin request, of which it drops the connection after doing it.</summary>
    public ConcurrentQueue<bool> AdminDrops { get; } = new();

    /// <summary>What alterations of topics are refused with, once <see cref="AdminDrops"/> is empty; null for nothing.</summary>
    public ErrorCode? AlterRefusal { get; set; }

    /// <summary>Every produce request waits for this before it is handled.</summary>
    public Task ProduceGate { get; set; } = Task.CompletedTask;

    /// <summary>Partitions whose produce requests are never answered, while later requests are.</summary>
    public Func<string, int, bool> IsHeld { get; set; } = static (_, _) => false;

    /// <summary>The ids of brokers that know of no leader, since they hear nothing from the others.</summary>
    public HashSet<int> CutOff { get; } = [];

    /// <summary>The ids of brokers that do not know that others lead in their place: they have nothing to give, and say nothing.</summary>
    public HashSet<int> Unaware { get; } = [];

    /// <summary>Whether brokers are of a version that does not tell of changes. Set before they are connected to.</summary>
    public bool AreTooOldToTell { get; set; }

    /// <summary>Whether waiting watches miss changes, while immediate requests see them.</summary>
    public bool WatchesLag { get; set; }

    /// <summary>The ids that watches and grants carry. Other topics have none, as on earlier brokers.</summary>
    public ConcurrentDictionary<string, Guid> TopicIds { get; } = new();

    /// <summary>Whether brokers that do not lead say who does.</summary>
    public bool GivesHints { get; set; }

    /// <summary>One is taken by each batch that is fetched: the bits that are wrong in its last byte.</summary>
    public ConcurrentQueue<byte> FetchDamage { get; } = new();

    public ConcurrentQueue<byte[]> ProducedBatches { get; } = new();

    public int ReceivedProduces => ProducedBatches.Count;

    /// <summary>Fetches that were answered.</summary>
    public int ReceivedFetches { get; set; }

    /// <summary>The broker to which the others redirect fetches that name a rack; 0 for none.</summary>
    public int Follower { get; init; }

    public int Redirects { get; set; }

    /// <summary>The topics of which fetches have arrived.</summary>
    public HashSet<string> FetchedTopics { get; } = [];

    /// <summary>Questions for metadata that are answered at once.</summary>
    public int MetadataRequests { get; set; }

    public int CoordinatorLookups { get; set; }

    /// <summary>The broker that coordinates all groups; 0 for none.</summary>
    public int CoordinatorId { get; private set; } = 1;

    public ulong CoordinatorTerm { get; private set; } = 1;

    /// <summary>The groups that are known, by name.</summary>
    public SortedDictionary<string, FakeGroup> Groups { get; } = new(StringComparer.Ordinal);

    /// <summary>The subscriptions that are known, by name.</summary>
    public SortedDictionary<string, FakeSubscription> Subscriptions { get; } = new(StringComparer.Ordinal);

    /// <summary>For those who list groups there are several coordinators: the broker that leads each, 0 for none.</summary>
    public int[] CoordinatorLeaders { get; set; } = [1, 2, 3, 1];

    public int GroupListings { get; set; }

    /// <summary>One is taken by the next request of its kind.</summary>
    public ConcurrentQueue<GroupFault> GroupFaults { get; } = new();

    /// <summary>Grows with each topic that is created.</summary>
    public long MetadataVersion { get; private set; }

    /// <summary>When topics were created.</summary>
    public Dictionary<FakePartition[], long> CreatedAt { get; } = [];

    /// <summary>Completes when anything changes after this is read.</summary>
    public Task Changed
    {
        get
        {
            lock (Gate)
            {
                return _changed.Task;
            }
        }
    }

    public FakePartition[] AddTopic(string name, int partitions = 1)
    {
        lock (Gate)
        {
            FakePartition[] topic = [.. Enumerable.Range(0, partitions)
                .Select(i => new FakePartition { LeaderId = Brokers[i % Brokers.Count].Id })];
            CreatedAt.Add(topic, ++MetadataVersion);
            return Topics[name] = topic;
        }
    }

    /// <summary>The topic gets one partition more.</summary>
    public void Grow(string name)
    {
        lock (Gate)
        {
            var before = Topics[name];
            FakePartition[] grown = [.. before, new FakePartition { LeaderId = Brokers[0].Id }];
            CreatedAt.Add(grown, CreatedAt[before]);
            Topics[name] = grown;
        }

        SignalChange();
    }

    /// <summary>
    /// Replaces the topic's growths, and in the same step adds the partitions that the last one needs.
    /// </summary>
    public void Split(string name, bool isCopying, params MetadataGrowth[] growths)
    {
        lock (Gate)
        {
            while (Topics[name].Length < growths[^1].To)
            {
                Grow(name);
            }

            Splits[name] = new(++MetadataVersion, isCopying, growths);
        }

        SignalChange();
    }

    public void MoveLeader(FakePartition partition, int brokerId)
    {
        lock (Gate)
        {
            partition.LeaderId = brokerId;
            partition.Term++;
        }

        SignalChange();
    }

    public void MoveCoordinator(int brokerId)
    {
        lock (Gate)
        {
            CoordinatorId = brokerId;
            CoordinatorTerm++;
        }

        SignalChange();
    }

    public FakeGroup FindGroup(string name)
    {
        lock (Gate)
        {
            return Groups.TryGetValue(name, out var group) ? group : Groups[name] = new FakeGroup(this);
        }
    }

    public long TakeProducerId() => Interlocked.Increment(ref _nextProducerId);

    public void SignalChange()
    {
        TaskCompletionSource changed;
        lock (Gate)
        {
            changed = _changed;
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        changed.TrySetResult();
    }

    public async Task WaitUntilAsync(Func<bool> condition)
    {
        while (true)
        {
            var changed = Changed;
            lock (Gate)
            {
                if (condition())
                {
                    return;
                }
            }

            await changed.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>A client that begins with one broker, or with all.</summary>
    public ClusterLogClient CreateClient(
        TimeProvider? time = null,
        TimeSpan? requestTimeout = null,
        int requestsInFlightMax = 256,
        int? bootstrap = null,
        ILoggerFactory? loggers = null) => new(new()
        {
            Bootstrap = [.. Brokers.Where(broker => bootstrap is null || broker.Id == bootstrap)
                .Select(broker => $"127.0.0.1:{broker.Port}")],
            RetryBackoffMin = TimeSpan.FromMilliseconds(2),
            RetryBackoffMax = TimeSpan.FromMilliseconds(20),
            RequestTimeout = requestTimeout ?? TimeSpan.FromSeconds(20),
            RequestsInFlightMax = requestsInFlightMax,
            TimeProvider = time ?? TimeProvider.System,
            RandomSeed = 1,
            LoggerFactory = loggers,
        });

    public async ValueTask DisposeAsync()
    {
        foreach (var broker in Brokers)
        {
            await broker.DisposeAsync();
        }
    }
}
