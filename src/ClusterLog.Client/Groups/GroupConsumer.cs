using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Groups;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// A member of a consumer group, which reads its share of the partitions of the group's topics.
/// <see cref="ClusterLogClient.JoinGroup"/> creates it and starts joining immediately; disposing it leaves the group.
/// It handles rebalances, leader and coordinator changes, and rejoining after a session timeout automatically.
/// </summary>
/// <remarks>
/// Only one enumeration or handler call may read from it at a time. All other members are thread safe.
/// </remarks>
public sealed partial class GroupConsumer : IGroupConsumer
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly ClusterAccess _access;
    private readonly FetchLoop _fetching;
    private readonly GroupAssignment _assignment;
    private readonly OffsetCommitter _committer;
    private readonly RebalanceCalls _calls;
    private readonly Rebalancer _rebalancer;
    private readonly GroupMember _member;
    private readonly Task _committing;
    private readonly Task _looking;
    private readonly ProcessingMonitor _monitor;
    private readonly Task _monitoring;
    private int _disposed;

    internal GroupConsumer(ClusterAccess access, GroupConsumerOptions options)
    {
        Options = options;
        _access = access;

        // A member that can read no more gives no more signs of life: others get its partitions even if nobody disposes it.
        _fetching = new FetchLoop(access, options.ToSettings(), () => _member!.Stop());
        _calls = new RebalanceCalls(this, options, access.Stopping);
        _assignment = new GroupAssignment(access, options, _fetching, _calls);
        var coordinator = Coordinator = new CoordinatorLookup(access, options.Group);
        _committer = new OffsetCommitter(access, options, coordinator, _assignment);
        _commitAhead = new CommitAhead(access, options, _assignment, _committer);
        _reader = new GroupReader(_fetching, _assignment, _commitAhead, Options.Group);
        _rebalancer = new Rebalancer(access, options, _assignment, _committer, _calls, Fail);
        _member = new GroupMember(access, options, coordinator, _assignment, Fail);
        _fetching.Start();
        _rebalancer.Start();
        _committing = options.CommitMode == CommitMode.AfterProcessing ? Task.Run(CommitRegularlyAsync) : Task.CompletedTask;
        _member.Start();
        _monitor = new ProcessingMonitor(access, options);
        _monitoring = _monitor.RunAsync(Fail, _stopping.Token);
        _looking = Task.Run(() => new MissingTopics(access, options).RunAsync(_stopping.Token));
    }

    /// <summary>The consumer's options.</summary>
    public GroupConsumerOptions Options { get; }

    /// <summary>
    /// The id by which the group's coordinator knows this consumer. It changes whenever the consumer rejoins.
    /// </summary>
    public string MemberId => _member.Id;

    /// <summary>The currently assigned partitions and the progress in each, ordered by topic and partition.</summary>
    public IReadOnlyList<AssignedPartition> Assignment =>
    [
        .. _assignment.GetAll().Where(static partition => partition.IsStarted).OrderBy(static partition => partition.Id)
            .Select(static partition => partition.Describe()),
    ];

    internal CoordinatorLookup Coordinator { get; }

    internal GroupAssignment Partitions => _assignment;

    internal GroupReader Reader => _reader;

    internal RebalanceCalls Calls => _calls;

    /// <summary>
    /// Pauses reading from a partition, which stays assigned. Prefetched records are discarded and fetched again on
    /// resume, so avoid short, frequent pauses.
    /// </summary>
    /// <returns>False if the partition is not currently assigned to this consumer.</returns>
    public bool Pause(TopicPartition partition) => Change(partition, static known => known.Pause());

    /// <summary>Resumes a paused partition at its previous position.</summary>
    /// <returns>False if the partition is not currently assigned to this consumer.</returns>
    public bool Resume(TopicPartition partition) => Change(partition, static known => known.Resume());

    /// <summary>
    /// Moves the position in a partition to an offset, a time, the earliest record or the end. The new position is
    /// committed as usual, even if it is before the committed offset.
    /// </summary>
    /// <returns>False if the partition is not currently assigned to this consumer.</returns>
    public bool Seek(TopicPartition partition, StartPosition position) => Change(partition, known => known.Seek(position));

    /// <summary>
    /// Closes the consumer gracefully. Waits for the record in progress, for at most the client's request timeout or
    /// the release timeout, whichever is shorter. Then commits processed records unless the commit mode is manual,
    /// calls <see cref="GroupConsumerOptions.OnRevoked"/> and leaves the group. A static member does not leave. Do not
    /// call it from an enumeration's loop body or from a handler, because it would wait for that caller.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _committing.ConfigureAwait(false);
        await _looking.ConfigureAwait(false);
        await _monitoring.ConfigureAwait(false);
        if (!_access.Stopping.IsCancellationRequested)
        {
            var wait = Options.ReleaseTimeout < _access.Options.RequestTimeout ? Options.ReleaseTimeout : _access.Options.RequestTimeout;
            await _rebalancer.CloseAsync(wait).ConfigureAwait(false);
        }

        await _rebalancer.DisposeAsync().ConfigureAwait(false);
        await _member.DisposeAsync().ConfigureAwait(false);
        await _fetching.DisposeAsync().ConfigureAwait(false);
        _committer.Dispose();
        _stopping.Dispose();
    }

    internal static GroupConsumer Join(ClusterAccess access, GroupConsumerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        access.ThrowIfDisposed();
        return new GroupConsumer(access, options);
    }

    /// <summary>Monitors a reader's processing time like an enumeration's, until the consumer is disposed.</summary>
    internal ProcessingSlot AddSlot() => _monitor.Add(ResignAsync);

    /// <summary>An enumeration is stuck in a record: commits what came before it, and hands all partitions to other members.</summary>
    private async Task ResignAsync(ClusterLogException error)
    {
        Fail(error);
        if (Options.CommitMode != CommitMode.Manual)
        {
            await _committer.TryCommitProcessedAsync(_assignment.GetAll(), _stopping.Token).ConfigureAwait(false);
        }

        await _assignment.LoseAsync(_assignment.GetAll(), error.Message).ConfigureAwait(false);
        await _member.DisposeAsync().ConfigureAwait(false);
    }

    private bool Change(TopicPartition partition, Action<GroupPartition> change)
    {
        if (_assignment.Find(partition) is not { } known)
        {
            return false;
        }

        change(known);
        return true;
    }

    /// <summary>The consumer cannot go on: whoever reads gets the error.</summary>
    private void Fail(Exception error) => _fetching.Fail(error);
}
