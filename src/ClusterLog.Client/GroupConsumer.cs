using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Groups;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// A member of a consumer group: shares the partitions of the group's topics with the other members, and reads those that it has. Made by
/// <see cref="ClusterLogClient.JoinGroup"/>, which joins at once; disposed, it leaves. Partitions come and go while it reads, changes of
/// leaders and coordinators are followed, and a member that was taken for dead joins again, all without the application.
/// </summary>
/// <remarks>
/// Read from it by an enumeration, or by giving it a handler, one of them at a time. Everything else is thread safe.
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

    /// <summary>The settings.</summary>
    public GroupConsumerOptions Options { get; }

    /// <summary>What the group's coordinator calls this consumer; another name each time that it has to join anew.</summary>
    public string MemberId => _member.Id;

    /// <summary>The partitions that the consumer has now, and how far it is in each, ordered by topic and number.</summary>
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
    /// Reads no more of a partition until it is resumed, and keeps it. What was fetched ahead is fetched again then, so this is for
    /// pauses that last.
    /// </summary>
    /// <returns>False where the consumer does not have the partition (any more).</returns>
    public bool Pause(TopicPartition partition) => Change(partition, static known => known.Pause());

    /// <summary>Goes on with a partition that was paused, where it was.</summary>
    /// <returns>False where the consumer does not have the partition (any more).</returns>
    public bool Resume(TopicPartition partition) => Change(partition, static known => known.Resume());

    /// <summary>
    /// Goes on elsewhere in a partition: at an offset, a time, the earliest record or behind the last. That position is committed as any
    /// other, also where it lies before what has been committed.
    /// </summary>
    /// <returns>False where the consumer does not have the partition (any more).</returns>
    public bool Seek(TopicPartition partition, StartPosition position) => Change(partition, known => known.Seek(position));

    /// <summary>
    /// Ends the consumer in order: waits for the record that is being processed, for at most the client's request timeout, commits what
    /// has been processed unless that is done by hand, tells <see cref="GroupConsumerOptions.OnRevoked"/>, and leaves the group. A static
    /// member does not leave. Not to be called from the body of an enumeration or from a handler, which it would wait for.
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
