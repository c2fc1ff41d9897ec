using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Looks at the replicas a few times a second, so that health and metrics cost whoever asks nothing.</summary>
internal sealed class HealthMonitor : IBrokerHealth, IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The most partitions that are named in one answer.</summary>
    private const int LostNamedMax = 10;

    private readonly int _broker;
    private readonly IMetadataGroup _metadata;
    private readonly ShardSet _shards;
    private readonly StorageSet _storage;
    private readonly KeyIndex _keys;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;
    private readonly Settling _settling;
    private readonly Refills _refills;
    private readonly Readiness _readiness;
    private readonly CatchUpProgress _progress;
    private volatile TaskCompletionSource _nextLook = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile GroupId[]? _refilling;
    private volatile int _outOfSync;

    public HealthMonitor(
        int broker,
        IMetadataGroup metadata,
        ShardSet shards,
        StorageSet storage,
        KeyIndex keys,
        SyncReporter sync,
        TimeProvider time)
    {
        (_broker, _metadata) = (broker, metadata);
        _shards = shards;
        _storage = storage;
        _keys = keys;
        _time = time;
        _startedAt = time.GetTimestamp();
        _settling = new Settling(time);
        _refills = new Refills(broker, shards);
        _readiness = new Readiness(time);
        _progress = new CatchUpProgress(time);
        CatchUp = new StartCatchUp(shards, () => RunningAsync(shards), time);
        Sync = sync;
        Sync.Start(DescribeSelf);
        _running = Task.Run(RunAsync);
    }

    /// <summary>Knows which replicas of the cluster are in sync. Started and disposed of by this monitor.</summary>
    public SyncReporter Sync { get; }

    /// <summary>How many replicas of this broker are not in sync.</summary>
    public int CatchingUp => Math.Max(CatchUp.Behind, _outOfSync);

    /// <summary>The replicas at the last look.</summary>
    public ReplicaSummary Replicas => _settling.Replicas;

    /// <summary>How far followers are behind what this broker leads, at a look some seconds ago.</summary>
    public ReplicationLag Lag => Sync.Lag;

    /// <summary>For how long there has been a group here whose leader is not known.</summary>
    public TimeSpan WithoutLeaderFor => _settling.WithoutLeaderFor;

    /// <summary>What the replicas have missed while this broker was away.</summary>
    public StartCatchUp CatchUp { get; }

    /// <summary>Partitions whose only replica was here, and is lost.</summary>
    public Func<IReadOnlyCollection<string>> Lost { get; set; } = static () => [];

    /// <summary>Whether leaders are about to move away from a path that has just broken.</summary>
    public Func<bool> IsDiverting { get; set; } = static () => false;

    /// <summary>Whether readiness must wait for the tiered store. Asked only when all else is ready.</summary>
    public Func<bool> AwaitsStore { get; set; } = static () => false;

    /// <summary>What other parts of the broker have found, such as broken paths and stuck moves.</summary>
    public Func<IEnumerable<HealthProblem>> CheckProblems { get; set; } = static () => [];

    /// <inheritdoc cref="StatusHealth.IdleReason"/>
    public Func<string?> IdleReason { get; set; } = static () => null;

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
    public bool IsReady => IsServing && _readiness.IsReady && !AwaitsStore();

    private bool IsServing =>
        IsLive && IsRegistered && !IsStopping && _refilling is not null
        && Replicas.Failed == 0 && Repairing() == 0 && !IsKeyIndexDown;

    // The index is in the first data directory. If that has failed, the broker stays ready to serve from the others.
    private bool IsKeyIndexDown => _keys.IsDown && _storage.Engines[0].Failure is null;

    private bool IsSettled => _settling.IsSettled;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings => [.. FindWarnings().Select(static problem => problem.Text)];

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
                CatchingUp,
                replicas.Failed,
                Lost().Count,
                lag.EntriesByBroker.Values.Append(_progress.Lag.EntriesMax).Max(),
                lag.BytesByBroker.Values.Append(_progress.Lag.BytesMax).Max());
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Reasons => [.. FindProblems().Select(static problem => problem.Text)];

    /// <summary>The same for clients.</summary>
    public StatusHealth Describe()
    {
        var problems = FindProblems();
        return new(IsReady, problems.ConvertAll(static problem => problem.Text), Lost().Count)
        {
            IdleReason = IdleReason() ?? "",
            Problems = problems,
        };
    }

    /// <summary>Completes when the broker is ready, and not merely within its grace period.</summary>
    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        while (!IsReady || !IsSettled || _outOfSync > 0)
        {
            await NextLook.WaitAsync(cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        await Sync.DisposeAsync();
        _stopping.Dispose();
    }

    private List<HealthProblem> FindProblems()
    {
        var problems = FindWarnings();
        var replicas = Replicas;
        if (!IsRegistered && StorageProblems.OfMetadata(_storage) is { } corrupt)
        {
            problems.Add(corrupt);
        }

        NotReady(IsStopping, "the broker is stopping");
        NotReady(!IsRegistered, "the broker is not registered with the cluster yet");
        NotReady(
            !IsRegistered && _metadata.Leader.IsNone && _time.GetElapsedTime(_startedAt) > TimeSpan.FromMinutes(1),
            "no controller is known: if most brokers have lost their data, see 'clusterlog-server recover --help'");
        NotReady(replicas.WithoutLeader > 0, $"{replicas.WithoutLeader} of {replicas.Groups} replicas have no leader");
        Behind(replicas.CatchingUp, $"of {replicas.Groups} replicas are catching up");
        Behind(CatchUp.Behind, "replicas have not caught up with their leaders since the broker started");
        Behind(_outOfSync, "replicas are not in sync: do not stop another broker");
        Add(problems, ProblemKind.CatchingUp, _outOfSync > 0 ? _progress.Description : null);
        Behind(Repairing(), "replicas have lost data and are being replaced");
        NotReady(replicas.Failed > 0, $"{replicas.Failed} of {replicas.Groups} replicas have stopped");
        NotReady(IsServing && _readiness.IsReady && AwaitsStore(), "the broker is registering in the tiered store");
        return problems;

        void NotReady(bool holds, string text) => Add(problems, ProblemKind.NotReady, holds ? text : null);

        void Behind(int count, string text) =>
            Add(problems, ProblemKind.CatchingUp, count > 0 ? $"{count} {text}" : null);
    }

    private List<HealthProblem> FindWarnings()
    {
        List<HealthProblem> problems = [.. StorageProblems.Of(_storage)];
        foreach (var partition in Lost().Order(StringComparer.Ordinal).Take(LostNamedMax))
        {
            var text = $"the only replica of {partition} was on this broker and is lost: the partition is unavailable";
            Add(problems, ProblemKind.PartitionLost, text);
        }

        Add(problems, ProblemKind.KeyIndexDown, _keys.Problem);
        problems.AddRange(CheckProblems());
        Add(problems, ProblemKind.TooFewCopies, RecoveryWarning.Of(_metadata.Snapshot).FirstOrDefault());
        if (IsSettled && Replicas.WithoutLeader > 0)
        {
            var text = $"{Replicas.WithoutLeader} of {Replicas.Groups} replicas have had no leader for "
                + $"{WithoutLeaderFor.TotalSeconds:F0} s";
            Add(problems, ProblemKind.NotReady, text);
        }

        return problems;
    }

    private static void Add(List<HealthProblem> problems, string kind, string? text)
    {
        if (text is not null)
        {
            problems.Add(new(kind, text));
        }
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
            await LookAtSyncAsync();
            var looked = _nextLook;
            _nextLook = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            looked.TrySetResult();
        }
        while (await timer.WaitForNextTickAsync(_stopping.Token));
    }

    private async Task LookAtSyncAsync()
    {
        // Until the start's catch-up is done, the metadata may be too old to say which replicas belong here.
        _refilling = CatchUp.IsDone ? await _refills.FindAsync(_metadata.Snapshot) : null;

        // A disputed partition waits for an operator, and must not keep clients away from all others.
        var snapshot = _metadata.Snapshot;
        _outOfSync = Sync.Table.FindBehind(snapshot).Union(_refilling ?? [])
            .Count(group => snapshot.ByGroup.GetValueOrDefault(group)?.Dispute is not { IsDecided: false });
        _progress.Note(Sync.Table.FindOwnLag());
        _readiness.Note(IsServing, IsSettled, isBehind: _outOfSync > 0, IsDiverting());
    }

    private SyncReport DescribeSelf()
    {
        var isFull = _storage.Engines.Any(static engine => engine.State == StorageState.Full);
        var hasFailedDirectory = _storage.Closed.Count > 0
            || _storage.Engines.Any(static one => one.Failure is not null);
        var fitness = isFull || IsStopping || !IsLive ? BrokerFitness.Unwritable
            : hasFailedDirectory || _readiness.IsLagging ? BrokerFitness.Degraded
            : BrokerFitness.Healthy;
        var refilling = (_refilling ?? []).Select(group => new SyncEntry(group, _broker, ReplicaHealth.Behind));
        return new(fitness, [.. refilling, .. FindLost()]);
    }

    private IEnumerable<SyncEntry> FindLost() => Lost() is { Count: > 0 } lost
        ? _metadata.Snapshot.ByGroup.Values.IntersectBy(lost, static partition => partition.ToString())
            .Select(partition => new SyncEntry(partition.Group, _broker, ReplicaHealth.Offline))
        : [];

    private static async Task<IReadOnlyList<GroupId>> RunningAsync(ShardSet shards)
    {
        var groups = await shards.AskAllAsync(StartCatchUp.RunningOf);
        return [.. groups.SelectMany(static some => some)];
    }
}
