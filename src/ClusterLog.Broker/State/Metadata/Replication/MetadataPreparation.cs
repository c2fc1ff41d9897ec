using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// What the leader does to a command before it proposes it: fills in what needs a choice, and refuses what is bound to
/// fail or beyond the operator's limits. Pure.
/// </summary>
internal static class MetadataPreparation
{
    /// <summary>The command to propose, or the result with which it is refused.</summary>
    public static (MetadataCommand? Command, MetadataResult? Refusal) Prepare(
        MetadataCommand command, MetadataSnapshot snapshot, MetadataOptions options) =>
        ReplicaLimitRules.Prepare(PrepareByKind(command, snapshot, options), snapshot, options.ReplicasPerBrokerMax);

    private static (MetadataCommand? Command, MetadataResult? Refusal) PrepareByKind(
        MetadataCommand command, MetadataSnapshot snapshot, MetadataOptions options) =>
        command switch
        {
            CreateTopicCommand { CreationId: InternalTopics.CreationId } create => PrepareInternal(create, snapshot, options),
            CreateTopicCommand create => WithinTenantLimits(PrepareCreate(create, snapshot, options), snapshot),
            CreateQueueCommand { Topic: { } topic } queue when snapshot.Topics.ContainsKey(topic.Name) => (queue with { Topic = null }, null),
            CreateQueueCommand { Topic: { } topic } queue when PrepareCreate(topic, snapshot, options) is var (placed, refusal) =>
                (placed is CreateTopicCommand ready ? queue with { Topic = ready } : null, refusal),
            CreateMirrorCommand mirror when PrepareCreate(mirror.Topic, snapshot, options) is var (placed, refusal) =>
                WithinTenantLimits(
                    (placed is CreateTopicCommand ready ? mirror with { Topic = ready } : null, refusal), snapshot),
            GrowMirrorCommand grow when PrepareMore(grow.ToAddPartitions(), snapshot, options) is var (add, refusal) =>
                WithinTenantLimits(
                    (add is AddPartitionsCommand ready ? grow with { Placement = ready.Placement } : null, refusal),
                    snapshot),
            DeleteTopicCommand delete when CheckOwner(delete.Name, snapshot) is { } refusal => Checked(command, refusal, snapshot),

            // The controller sets the audit topic's retention. TopicService rejects such a request from a client.
            AlterTopicCommand { Name: InternalTopics.Audit } => (command, null),
            AlterTopicCommand alter when CheckOwner(alter.Name, snapshot) is { } refusal => Checked(command, refusal, snapshot),
            AddPartitionsCommand add when CheckOwner(add.Name, snapshot) is { } refusal => Checked(command, refusal, snapshot),
            AddPartitionsCommand add => PrepareMore(add, snapshot, options),
            SetReplicaCountCommand set when CheckReplicas(set.Name, set.ReplicaCount, snapshot) is { } refusal =>
                Checked(command, refusal, snapshot),
            SetReplicaCountCommand set when snapshot.Topics.TryGetValue(set.Name, out var resized) =>
                Assigned(command, MinInSyncRule.RefuseCount(resized, set.ReplicaCount), snapshot),
            AssignReplicasCommand assign => Checked(command, CheckMove(assign, snapshot), snapshot),
            PinPartitionCommand { Brokers.IsEmpty: false } pin
                when snapshot.ByGroup.TryGetValue(pin.Group, out var moved) =>
                Assigned(command, ManualAssignment.Refuse(pin.Brokers, moved, snapshot, options), snapshot),
            _ => (command, null),
        };

    /// <summary>
    /// The same for a broker that comes or goes, which hangs on who is there: one that is connected is not replaced, and
    /// one that still votes is not removed, since it may be needed for that.
    /// </summary>
    public static (MetadataCommand? Command, MetadataResult? Refusal) PrepareBroker(
        MetadataCommand command, MetadataSnapshot snapshot, Func<int, bool> isConnected, Func<int, bool> votes)
    {
        switch (command)
        {
            case JoinBrokerCommand join
                when snapshot.Brokers.TryGetValue(join.Broker.BrokerId, out var known)
                    && known.DirectoryId != join.Broker.DirectoryId:
                return isConnected(known.BrokerId)
                    ? (null, new MetadataResult(
                        ErrorCode.BrokerIdInUse,
                        $"Broker {known.BrokerId} at {join.Broker.PeerAddress} cannot join: its id is in use by the "
                        + $"connected broker at {known.PeerAddress}.",
                        snapshot.Version))
                    : (join with { ReplacedDirectoryId = known.DirectoryId }, null);
            case RemoveBrokerCommand remove when snapshot.Brokers.ContainsKey(remove.BrokerId)
                && !snapshot.MetadataVoters.Contains(remove.BrokerId) && votes(remove.BrokerId):
                return (null, new MetadataResult(
                    ErrorCode.MetadataNotAvailable,
                    $"Broker {remove.BrokerId} cannot be removed yet: it is still a voter of the metadata log, and is "
                    + "about to be replaced.",
                    snapshot.Version));
            default:
                return (command, null);
        }
    }

    // Clients that create topics automatically ask again and again, and each refusal would be a log entry.
    private static (MetadataCommand? Command, MetadataResult? Refusal) WithinTenantLimits(
        (MetadataCommand? Command, MetadataResult? Refusal) prepared, MetadataSnapshot snapshot) =>
        prepared.Command is { } command && !snapshot.Security.Tenants.IsEmpty
        && MetadataState.Apply(snapshot, command).Result is { Error: ErrorCode.TenantLimitExceeded } refusal
            ? (null, refusal)
            : prepared;

    /// <summary>Until all first members have been there, as many as there will be.</summary>
    private static int BrokersOf(MetadataSnapshot snapshot, MetadataOptions options) =>
        snapshot.ClusterId == 0 ? options.BrokerCount : snapshot.Brokers.Count;

    private static (MetadataCommand? Command, MetadataResult? Refusal) PrepareCreate(
        CreateTopicCommand create, MetadataSnapshot snapshot, MetadataOptions options)
    {
        var partitions = create.PartitionCount == 0 ? options.PartitionsDefault : create.PartitionCount;
        var replicas = create.ReplicaCount == 0
            ? Math.Min(options.ReplicasDefault, BrokersOf(snapshot, options))
            : create.ReplicaCount;
        var refusal = CheckCounts(create.Name, partitions, replicas, BrokersOf(snapshot, options), options)
            ?? CheckState(create, snapshot, options);
        return refusal is { } found
            ? (null, new MetadataResult(found.Error, found.Message, snapshot.Version))
            : Placed(create, partitions, replicas, snapshot, options);
    }

    /// <summary>
    /// A topic of the brokers' own is made as well as it can be now, and an operator's limits on topics are not meant for it.
    /// </summary>
    private static (MetadataCommand? Command, MetadataResult? Refusal) PrepareInternal(
        CreateTopicCommand create, MetadataSnapshot snapshot, MetadataOptions options)
    {
        if (snapshot.Topics.ContainsKey(create.Name))
        {
            // Applying it finds that it is done, or that a client had the name before.
            return (create with { Placement = [] }, null);
        }

        var brokers = snapshot.ClusterId == 0 ? options.BrokerCount : ActiveOf(snapshot).Length;
        var replicas = Math.Clamp(brokers, 1, Math.Min(options.ReplicasDefault, InternalTopics.ReplicasMax));
        return Placed(create, create.PartitionCount, replicas, snapshot, options);
    }

    private static (MetadataCommand? Command, MetadataResult? Refusal) Placed(
        CreateTopicCommand create, int partitions, int replicas, MetadataSnapshot snapshot, MetadataOptions options)
    {
        if (create.IsPinned)
        {
            var refusal = ManualAssignment.RefusePlacement(create.Placement, replicas, snapshot, options);
            return Assigned(create, refusal, snapshot);
        }

        var brokers = ActiveOf(snapshot);
        if (brokers.Length < replicas)
        {
            return (null, new MetadataResult(
                ErrorCode.MetadataNotAvailable,
                $"Topic '{create.Name}' needs {replicas} brokers: only {brokers.Length} are registered and not being "
                + "drained. Add or undrain a broker, or use fewer replicas.",
                snapshot.Version));
        }

        var placement = Placement.Place(snapshot, brokers, partitions, replicas, create.Config, options);
        return (create with { PartitionCount = partitions, ReplicaCount = replicas, Placement = placement }, null);
    }

    private static (MetadataCommand? Command, MetadataResult? Refusal) Checked(
        MetadataCommand command, (ErrorCode Error, string Message)? refusal, MetadataSnapshot snapshot) =>
        refusal is { } found ? (null, new MetadataResult(found.Error, found.Message, snapshot.Version)) : (command, null);

    private static (MetadataCommand? Command, MetadataResult? Refusal) Assigned(
        MetadataCommand command, string? refusal, MetadataSnapshot snapshot) =>
        Checked(command, refusal is null ? null : (ErrorCode.InvalidReplicaCount, refusal), snapshot);

    /// <summary>The brokers that new replicas are put on.</summary>
    private static int[] ActiveOf(MetadataSnapshot snapshot) =>
        [.. snapshot.Brokers.Values.Where(static broker => broker.State == BrokerState.Active).Select(static broker => broker.BrokerId)];

    private static (MetadataCommand? Command, MetadataResult? Refusal) PrepareMore(
        AddPartitionsCommand add, MetadataSnapshot snapshot, MetadataOptions options)
    {
        if (!snapshot.Topics.TryGetValue(add.Name, out var topic) || add.PartitionCount <= topic.Partitions.Length)
        {
            // Applying it says why not, or finds it done.
            return (add with { Placement = [] }, null);
        }

        var brokers = ActiveOf(snapshot);
        var refusal = CheckCounts(add.Name, add.PartitionCount, topic.ReplicaCount, brokers.Length, options)
            ?? CheckReplicas(add.Name, topic.ReplicaCount, snapshot);
        var added = add.PartitionCount - topic.Partitions.Length;
        if (refusal is null && add.IsPinned)
        {
            var problem = add.Placement.Length == added
                ? ManualAssignment.RefusePlacement(add.Placement, topic.ReplicaCount, snapshot, options)
                : $"Expected one assignment for each new partition, which is {added}; found {add.Placement.Length}.";
            return Assigned(add, problem, snapshot);
        }

        if (refusal is not null)
        {
            return Checked(add, refusal, snapshot);
        }

        var placement = Placement.Place(snapshot, brokers, added, topic.ReplicaCount, topic.Config, options);
        return (add with { Placement = placement }, null);
    }

    private static (ErrorCode Error, string Message)? CheckReplicas(string name, int replicas, MetadataSnapshot snapshot)
    {
        var max = Math.Min(ActiveOf(snapshot).Length, MetadataLimits.ReplicasMax);
        return replicas >= 1 && replicas <= max
            ? null
            : (ErrorCode.InvalidReplicaCount, $"Topic '{name}' cannot have {replicas} replicas: expected 1 to {max}.");
    }

    /// <summary>What an operator must not ask for, though it could be done.</summary>
    private static (ErrorCode Error, string Message)? CheckMove(AssignReplicasCommand assign, MetadataSnapshot snapshot)
    {
        if (assign.Expected != LogIndex.Zero || !snapshot.ByGroup.TryGetValue(assign.Group, out var partition))
        {
            return null;
        }

        foreach (var broker in assign.Brokers)
        {
            if (!snapshot.Brokers.TryGetValue(broker, out var info))
            {
                return (ErrorCode.UnknownBroker, $"{partition} cannot move to broker {broker}: the cluster has brokers [{string.Join(", ", snapshot.Brokers.Keys)}].");
            }

            if (info.State == BrokerState.Draining && partition.ReplicaOn(broker).IsNone)
            {
                return (ErrorCode.InvalidArgument, $"{partition} cannot move to broker {broker}, which is being drained.");
            }
        }

        var count = partition.ReplicaCountIn(snapshot);
        var owner = partition.OwnReplicaCount > 0
            ? $"its manual assignment has {HumanFormat.Count(count, "replica")}"
            : $"its topic has {count} replicas of each partition";
        return assign.Brokers.Length == count
            ? null
            : (ErrorCode.InvalidReplicaCount, $"{partition} cannot move to {assign.Brokers.Length} brokers: {owner}.");
    }

    private static (ErrorCode Error, string Message)? CheckCounts(
        string name, int partitions, int replicas, int brokers, MetadataOptions options)
    {
        if (!TopicName.IsValid(name))
        {
            return (
                ErrorCode.InvalidTopicName,
                $"'{PrintableText.Shorten(name)}' is not a valid topic name. {TopicName.Rule}");
        }

        var partitionsMax = Math.Min(options.PartitionsPerTopicMax, MetadataLimits.PartitionsPerTopicMax);
        if (partitions < 1 || partitions > partitionsMax)
        {
            var reason = partitions < 1 ? "it needs at least 1"
                : partitionsMax == MetadataLimits.PartitionsPerTopicMax ? $"no topic can have more than {partitionsMax}"
                : $"the maximum is {partitionsMax} (the broker setting Topics.PartitionsPerTopicMax)";
            return (ErrorCode.InvalidPartitionCount, $"Topic '{name}' cannot have {partitions} partitions: {reason}.");
        }

        var replicasMax = Math.Min(brokers, MetadataLimits.ReplicasMax);
        return replicas < 1 || replicas > replicasMax
            ? (ErrorCode.InvalidReplicaCount,
                $"Topic '{name}' cannot have {replicas} replicas: expected 1 to {replicasMax}.")
            : null;
    }

    /// <summary>What the brokers keep for themselves no client changes. More replicas do no harm.</summary>
    private static (ErrorCode Error, string Message)? CheckOwner(string name, MetadataSnapshot snapshot) =>
        snapshot.Topics.TryGetValue(name, out var topic) && topic.IsInternal
            ? (ErrorCode.InvalidTopicName, $"Topic '{name}' is internal: only its replicas can be changed.")
            : null;

    private static (ErrorCode Error, string Message)? CheckState(
        CreateTopicCommand create, MetadataSnapshot snapshot, MetadataOptions options)
    {
        if (snapshot.Topics.TryGetValue(create.Name, out var existing))
        {
            // The same request again goes on: applying it finds what it has done.
            return create.CreationId != 0 && existing.CreationId == create.CreationId
                ? null
                : (ErrorCode.TopicAlreadyExists, $"Topic '{create.Name}' already exists.");
        }

        if (InternalTopics.IsReservedName(create.Name))
        {
            return (ErrorCode.InvalidTopicName, $"The topic name '{create.Name}' is reserved for internal use.");
        }

        return snapshot.Topics.Count >= options.TopicsMax
            ? (ErrorCode.TooManyTopics,
                $"The cluster has {snapshot.Topics.Count} topics; Topics.TopicsMax is {options.TopicsMax}.")
            : null;
    }
}
