using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Foundation.Threads;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Looks at the replicas a few times a second, so that health and metrics cost whoever asks nothing.</summary>
internal sealed class HealthMonitor : IBrokerHealth, IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>How often leaders are asked how far their followers are behind: that looks at every replica.</summary>
    private static readonly TimeSpan LagInterval = TimeSpan.FromSeconds(2);

    /// <summary>The most partitions that are named in one answer.</summary>
    private const int LostNamedMax = 10;

    private readonly ShardSet _shards;
    private readonly StorageSet _storage;
    private readonly KeyIndex _keys;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;
    private readonly Settling _settling;
    private volatile TaskCompletionSource _nextLook = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ReplicationLag _lag = ReplicationLag.None;
    private long _lagAt;

    public HealthMonitor(ShardSet shards, StorageSet storage, KeyIndex keys, TimeProvider time)
    {
        _shards = shards;
        _storage = storage;
        _keys = keys;
        _time = time;
        _settling = new Settling(time);
        CatchUp = new StartCatchUp(shards, () => RunningAsync(shards), time);
        _running = Task.Run(RunAsync);
    }

    /// <summary>The replicas at the last look.</summary>
    public ReplicaSummary Replicas => _settling.Replicas;

    /// <summary>How far followers are behind what this broker leads, at a look some seconds ago.</summary>
    public ReplicationLag Lag => _lag;

    /// <summary>For how long there has been a group here whose leader is not known.</summary>
    public TimeSpan WithoutLeaderFor => _settling.WithoutLeaderFor;

    /// <summary>What the replicas have missed while this broker was away.</summary>
    public StartCatchUp CatchUp { get; }

    /// <summary>Partitions whose only replica was here, and is lost.</summary>
    public Func<IReadOnlyCollection<string>> Lost { get; set; } = static () => [];

    /// <summary>Completes when the replicas have been looked at again.</summary>
    public Task NextLook => _nextLook.Task;

    /// <summary>How many replicas of this broker wait to be given another identity.</summary>
    public Func<int> Repairing { get; set; } = static () => 0;

    /// <summary>True once this broker is known to the cluster by its present addresses.</summary>
    public bool IsRegistered { get; set; }

    /// <summary>True once the broker has begun to stop.</summary>
    public bool IsStopping { get; set; }

    /// <inheritdoc/>
    public bool IsLive => _storage.Failure is null;

    /// <inheritdoc/>
    public bool IsReady =>
        IsLive && IsRegistered && !IsStopping && CatchUp.IsDone && IsSettled && Replicas.Failed == 0 && Repairing() == 0 && !IsKeyIndexDown;

    // The index is in the first data directory. If that has failed, the broker stays ready to serve from the others.
    private bool IsKeyIndexDown => _keys.IsDown && _storage.Engines[0].Failure is null;

    private bool IsSettled => _settling.IsSettled;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings =>
    [
        .. _storage.Closed.Select(static closed =>
            $"the data directory {closed.Directory} could not be opened: {closed.Reason.Message}"),
        .. _storage.Engines.Where(static engine => engine.Failure is not null).Select(engine =>
            $"the data directory {engine.Directory} has failed: {engine.Failure!.Message}"
            + (_storage.HomeOf(GroupId.Metadata) == engine ? "; the metadata's replica was in it, so restart the broker" : "")),
        .. Lost().Order(StringComparer.Ordinal).Take(LostNamedMax).Select(static partition =>
            $"the only replica of {partition} was here, and is lost: the partition cannot be served"),
        .. _keys.Problem is { } problem ? [problem] : Array.Empty<string>(),
        .. IsSettled && Replicas.WithoutLeader > 0
            ? [$"{Replicas.WithoutLeader} of {Replicas.Groups} groups have had no leader for {WithoutLeaderFor.TotalSeconds:F0} s"]
            : Array.Empty<string>(),
    ];

    /// <inheritdoc/>
    public HealthFigures Figures
    {
        get
        {
            var (replicas, lag) = (Replicas, Lag);
            return new HealthFigures(
                replicas.Groups,
                replicas.Led,
                replicas.WithoutLeader,
                (long)WithoutLeaderFor.TotalSeconds,
                lag.UnderReplicated,
                CatchUp.Behind,
                replicas.Failed,
                Lost().Count,
                lag.EntriesByBroker.Values.DefaultIfEmpty().Max(),
                lag.BytesByBroker.Values.DefaultIfEmpty().Max());
        }
    }

    /// <summary>The same for clients.</summary>
    public StatusHealth Describe() => new(IsReady, Reasons, Lost().Count);

    /// <inheritdoc/>
    public IReadOnlyList<string> Reasons
    {
        get
        {
            var reasons = new List<string>();
            var replicas = Replicas;
            reasons.AddRange(Warnings);
            Add(IsStopping, "the broker is stopping");
            Add(!IsRegistered, "the broker is not registered with the cluster yet");
            Add(replicas.WithoutLeader > 0, $"{replicas.WithoutLeader} of {replicas.Groups} groups have no leader");
            Add(replicas.CatchingUp > 0, $"{replicas.CatchingUp} of {replicas.Groups} replicas are catching up");
            Add(CatchUp.Behind > 0, $"{CatchUp.Behind} replicas have not caught up with their leaders since the start");
            Add(Repairing() > 0, $"{Repairing()} replicas have lost what they had promised, and are being replaced");
            Add(replicas.Failed > 0, $"{replicas.Failed} of {replicas.Groups} replicas have stopped");
            return reasons;

            void Add(bool holds, string reason)
            {
                if (holds)
                {
                    reasons.Add(reason);
                }
            }
        }
    }

    /// <summary>Completes when the broker is ready.</summary>
    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        while (!IsReady)
        {
            await NextLook.WaitAsync(cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync();
        }
        catch (OperationCanceledException)
        {
            // The broker stops, and with it its shards.
        }
    }

    private async Task ProcessAsync()
    {
        var time = Beat.Of(_time);
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            var shards = await _shards.AskAllAsync(static shard => shard.Summary);
            _settling.Note(shards.Aggregate((left, right) => left + right));
            await LookAtLagAsync();
            var looked = _nextLook;
            _nextLook = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            looked.TrySetResult();
        }
        while (await timer.WaitForNextTickAsync(_stopping.Token));
    }

    private async Task LookAtLagAsync()
    {
        if (_time.GetElapsedTime(_lagAt) >= LagInterval)
        {
            _lagAt = _time.GetTimestamp();
            var shards = await _shards.AskAllAsync(ReplicationSurvey.Of);
            _lag = shards.Aggregate(static (left, right) => left + right);
        }
    }

    private static async Task<IReadOnlyList<GroupId>> RunningAsync(ShardSet shards)
    {
        var groups = await shards.AskAllAsync(StartCatchUp.RunningOf);
        return [.. groups.SelectMany(static some => some)];
    }
}
