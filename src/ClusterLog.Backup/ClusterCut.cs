using System.Collections.Concurrent;
using System.Security.Cryptography;
using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Backup;

/// <summary>
/// A consistent view of a running cluster, whose records are held until it is disposed. All consumer progress is read before any log end,
/// so the output of finished work is included. No transaction commits meanwhile, so each is wholly in or out.
/// </summary>
internal sealed class ClusterCut : IAsyncDisposable
{
    private const int AttemptsMax = 10;
    private const int LateRoundsMax = 3;
    private const string Groups = "__groups";
    private const string Transactions = "__transactions";

    private static readonly TimeSpan RenewInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(3);

    private readonly ClusterAccess _access;
    private readonly Func<CancellationToken, Task<ExportClusterResponse>> _readCluster;
    private readonly long _holdId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
    private readonly ConcurrentDictionary<(string, Guid, int), SourcePartition> _known = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _renewing;
    private List<SourcePartition> _paused = [];

    public ClusterCut(ClusterAccess access, Func<CancellationToken, Task<ExportClusterResponse>> readCluster)
    {
        (_access, _readCluster) = (access, readCluster);
        _renewing = RenewAsync(_stopping.Token);
    }

    public ExportClusterResponse Cluster { get; private set; } = null!;

    public IEnumerable<SourcePartition> Partitions => Cluster.Topics.SelectMany(PartitionsOf);

    public IReadOnlyList<SourcePartition> GroupCoordinators { get; private set; } = [];

    /// <summary>
    /// Partitions that were created during the cut and had deleted records by its last round. What consumers made of
    /// those records may be in topics that are too new for the cut.
    /// </summary>
    public IReadOnlyList<SourcePartition> Unsettled { get; private set; } = [];

    public async Task TakeAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; !await TryTakeAsync(cancellationToken); attempt++)
        {
            if (attempt == AttemptsMax)
            {
                throw new ClusterLogException(
                    ErrorCode.RequestTimedOut,
                    $"Transactions committed during each of {AttemptsMax} attempts to read the cluster's state.");
            }

            await _access.Backoff.DelayAsync(attempt, TimeSpan.Zero, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
        using var timeout = new CancellationTokenSource(ReleaseTimeout, _access.Time);
        await Task.WhenAll(_paused.Select(one => one.RunAsync(ExportStep.ResumeCommits, timeout.Token)).Append(TryForHeldAsync(ExportStep.Release, timeout.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<bool> TryTakeAsync(CancellationToken cancellationToken)
    {
        // Holds are writes, so they are taken before the pause.
        Cluster = await _readCluster(cancellationToken);
        await RunAsync(Partitions, ExportStep.Hold, cancellationToken);
        var coordinators = _paused = PartitionsOf(new(Transactions, Guid.Empty, 0, Cluster.TransactionCoordinators, 0)).ToList();
        var pausedAt = await Task.WhenAll(coordinators.Select(one => one.RunAsync(ExportStep.PauseCommits, cancellationToken)));
        await ReadProgressAsync(cancellationToken);
        await AddLatePartitionsAsync(cancellationToken);
        await RunAsync(Partitions, ExportStep.End, cancellationToken);

        // The pause only makes success likely: it ends with a timeout or a failover. This comparison decides.
        var lastCommits = await Task.WhenAll(coordinators.Select(one => one.RunAsync(ExportStep.ResumeCommits, cancellationToken)));
        _paused = [];
        return lastCommits.Zip(pausedAt).All(static pair => pair.First <= pair.Second)
            && (coordinators.Count > 0 || (await _readCluster(cancellationToken)).TransactionCoordinators == 0);
    }

    // This metadata is read during the pause, so no transaction has acks or offsets in a partition that it lacks.
    private async Task ReadProgressAsync(CancellationToken cancellationToken)
    {
        Cluster = await _readCluster(cancellationToken);
        GroupCoordinators = [.. PartitionsOf(new(Groups, Guid.Empty, 0, Cluster.GroupCoordinators, 0))];
        await ReadProgressAsync([.. Partitions, .. GroupCoordinators], cancellationToken);
    }

    // Finished work may have written to partitions that were created meanwhile. They join the cut without their queue
    // state, so that they add no finished work, whose output could be in yet newer partitions. That ends the search
    // however fast topics are created. Only records that are already deleted cannot be delivered again.
    private async Task AddLatePartitionsAsync(CancellationToken cancellationToken)
    {
        var read = Partitions.ToHashSet();
        var rounds = 0;
        do
        {
            Cluster = await _readCluster(cancellationToken);
            var late = Partitions.Where(read.Add).ToList();
            await ReadProgressAsync(late, cancellationToken);
            var isWhole = late.Where(static one => !one.IsDeleted).ToLookup(static one => one.Progress.Position == 0);
            isWhole[true].ToList().ForEach(static one => one.DiscardQueueState());
            Unsettled = [.. isWhole[false]];
        }
        while (Unsettled.Count > 0 && ++rounds < LateRoundsMax);
    }

    private static async Task ReadProgressAsync(List<SourcePartition> partitions, CancellationToken cancellationToken)
    {
        var unheld = partitions.Where(static one => !one.IsHeld && one.Topic.Id != Guid.Empty);
        await RunAsync(unheld, ExportStep.Hold, cancellationToken);

        // A redrive revives the original and then acks its dead letter, so dead-letter topics go first.
        var stages = partitions.GroupBy(static one => one.Topic.Depth).OrderByDescending(static stage => stage.Key);
        foreach (var stage in stages)
        {
            await RunAsync(stage, ExportStep.Progress, cancellationToken);
        }
    }

    private IEnumerable<SourcePartition> PartitionsOf(ExportedTopic topic) => Enumerable.Range(0, topic.Partitions).Select(number =>
    {
        var partition = _known.GetOrAdd((topic.Name, topic.Id, number), _ => new(_access, topic, number, _holdId));
        partition.Topic = topic;
        return partition;
    });

    private static Task RunAsync(IEnumerable<SourcePartition> partitions, ExportStep step, CancellationToken cancellationToken) =>
        BackupRun.CallEachAsync(partitions, (partition, token) => new(partition.RunAsync(step, token)), cancellationToken);

    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(RenewInterval, _access.Time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            await TryForHeldAsync(ExportStep.Renew, cancellationToken);
        }
    }

    // After a failure the hold expires, which the copy of its partition detects.
    private Task TryForHeldAsync(ExportStep step, CancellationToken cancellationToken) => BackupRun.CallEachAsync(
        _known.Values.Where(static partition => partition.IsHeld),
        async (partition, token) => await ((Task)partition.RunAsync(step, token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing),
        cancellationToken);
}
