using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Groups.Growth;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// A coordinator of consumer groups: the state machine of a partition of <see cref="InternalTopics.Groups"/>. What its log says is in
/// a <see cref="GroupTable"/>, the same on all replicas. What only the leader does, to hear members, to plan, to forget, is in the
/// other parts. Owned by the shard of its group.
/// </summary>
internal sealed partial class GroupCoordinator : IPartitionMachine, ITransactionLog<ParticipantCommand>
{
    private readonly GroupServices _services;
    private readonly SessionTable _sessions = new();
    private readonly GroupPlanner _planner;
    private readonly RecreatedTopicFence _fence;
    private readonly Parking<GroupWork> _parked;
    private GroupTable _table = new();
    private CoordinatorFigures _figures;
    private bool _serves;

    public GroupCoordinator(PartitionInfo address, GroupServices services)
    {
        Address = address;
        _services = services;
        _planner = new GroupPlanner(this, services);
        _fence = new RecreatedTopicFence(this, _sessions);
        _parked = new Parking<GroupWork>(Serve);
        Classic = new ClassicCoordinator(this, _sessions, services.Options);
        Consumers = new ConsumerHeartbeats(this, _sessions);
        Shares = new ShareHeartbeats(this, _sessions);
        Gate = new GroupGate(this, services);
    }

    public GroupGate Gate { get; }

    public ClassicCoordinator Classic { get; }

    public ConsumerHeartbeats Consumers { get; }

    public ShareHeartbeats Shares { get; }

    /// <inheritdoc/>
    public PartitionInfo Address { get; private set; }

    /// <inheritdoc/>
    public Replica Replica
    {
        get;
        set
        {
            field = value;
            _services.Coordinators.Set(value.Group, default);
        }
    } = null!;

    /// <summary>What became of the last command, for whoever proposed it: he is told right after it was applied.</summary>
    public GroupResult LastResult { get; private set; } = GroupResult.Done;

    public TransactionResult LastTransactionResult => new(LastResult.Error, LastResult.Message);

    public ParticipantLedger<PendingOffsets> Transactions => _table.Transactions;

    /// <summary>The groups by name.</summary>
    public IReadOnlyDictionary<string, ConsumerGroup> Groups => _table.Groups;

    /// <summary>What all of them take of the state, at most.</summary>
    public long StateBytes => _table.SizeBytes;

    /// <inheritdoc/>
    public LogIndex NotedAssignment => LogIndex.Max(_table.NotedAssignment, Address.CreatedAt);

    /// <inheritdoc/>
    /// <remarks>Plans of large groups take time to apply: a start is not to go through thousands.</remarks>
    public CheckpointPace CheckpointPace { get; } = CheckpointPace.Default with { BytesMax = 8L << 20 };

    /// <inheritdoc/>
    public bool HasParked => !_parked.IsEmpty;

    /// <inheritdoc/>
    public void Follow(PartitionInfo address) => Address = address;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte>? NoteAssignment(LogIndex at) => GroupCommandCodec.Encode(new NoteAssignmentCommand(at));

    /// <inheritdoc/>
    public void Apply(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Command)
        {
            // Raft's own.
            return;
        }

        // To pass over what cannot be read would make this replica differ from those that can.
        var command = GroupCommandCodec.Decode(entry.Payload, out var error)
            ?? throw new InvalidDataException(
                $"{Address}: entry {entry.Index} is not a command that this version supports: {error}");
        var pending = command is GroupParticipantCommand participant
            ? Transactions.Find(participant.Producer.Id)?.Work.Commits
            : null;
        LastResult = _table.Apply((long)entry.Index.Value, command);
        if (_serves && command is not GroupParticipantCommand)
        {
            Observe(command, LastResult);
        }
        else if (_serves)
        {
            pending?.ForEach(commit => _sessions.Follow(commit.Group, Find(commit.Group), Replica.NowMilliseconds));
        }
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Capture() => GroupTableCodec.Encode(_table);

    /// <inheritdoc/>
    public void Restore(RaftSnapshot snapshot) => _table = GroupTableCodec.Decode(snapshot.State);

    /// <inheritdoc/>
    /// <remarks>The newest state holds all groups: no entry before it is needed for anything.</remarks>
    public void TrimLog(PartitionLog log) => log.TrimTo(log.LastIndex);

    /// <inheritdoc/>
    public void OnApplied()
    {
        if (!_serves && Replica.IsReadyToServe)
        {
            BeginToServe();
        }

        Publish();
    }

    /// <inheritdoc/>
    public void OnLeaderChanged(ReplicaId leader, bool leads)
    {
        if (!leads)
        {
            EndToServe();
            Publish();
        }
    }

    /// <inheritdoc/>
    public void ServeParked(long nowMilliseconds) => _parked.Serve(Replica, Address, nowMilliseconds);

    /// <inheritdoc/>
    public void OnStopped()
    {
        EndToServe();
        ServeParked(Replica.NowMilliseconds);
        _services.Coordinators.Forget(Replica.Group);
    }

    public void Propose(Proposal proposal, ParticipantCommand command) =>
        Propose(proposal, GroupParticipantCommand.Of(command));

    /// <inheritdoc cref="GroupTable.PendingOf"/>
    public IEnumerable<CommittedOffset> PendingOf(string group) => _table.PendingOf(group);

    /// <inheritdoc cref="CopiedOffsetRules.Preview"/>
    public GroupResult? Preview(CopyOffsetsCommand command) => CopiedOffsetRules.Preview(_table, command);

    private void Publish()
    {
        var figures = _serves ? new CoordinatorFigures(_table.Groups.Count, _table.MemberCount) : default;
        if (figures != _figures)
        {
            _figures = figures;
            _services.Coordinators.Set(Replica.Group, figures);
        }
    }
}
