using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Brings requests to the shard of a group's coordinator.</summary>
internal sealed class GroupRouter(ClientServices services)
{
    /// <summary>What a client is told to wait for a coordinator's leader.</summary>
    public const int LeaderRetryMs = 50;

    private const int NameLengthMax = 512;

    /// <summary>The group's coordinator, of which this broker must have a replica: only one of those can lead it.</summary>
    public PartitionInfo Find(string group)
    {
        RequireName(group);
        if (services.Metadata.Snapshot.Coordinators()?.CoordinatorOf(group) is not { } coordinator)
        {
            throw new BrokerException(
                services.Metadata.HasCaughtUp ? ErrorCode.NotLeader : ErrorCode.MetadataNotAvailable,
                $"Broker {services.Options.BrokerId} knows no group coordinators yet. Send FindCoordinator to create "
                + "them.",
                LeaderRetryMs);
        }

        return coordinator.RunningOn(services.Options.BrokerId).IsNone
            ? throw new BrokerException(
                ErrorCode.NotLeader, $"Broker {services.Options.BrokerId} holds no replica of {coordinator}, which coordinates group '{group}'.")
            {
                Leader = services.Leaders.LeaderOf(coordinator.Group),
            }
            : coordinator;
    }

    public Task<TAnswer> AskAsync<TAnswer>(GroupWork<TAnswer> work)
        where TAnswer : class
    {
        services.Shards.PostOrAbandon(work.Coordinator.Group, work);
        return work.Answer;
    }

    /// <summary>Runs a Kafka client's request on the coordinator's leader.</summary>
    public Task<TAnswer> AskAsync<TAnswer>(string group, Action<KafkaGroupWork<TAnswer>, GroupCoordinator> serve)
        where TAnswer : class
    {
        var coordinator = Find(group);
        FeatureGate.Require(FeatureLevel.Kafka, "a Kafka consumer group", services.Metadata);
        return AskAsync(new KafkaGroupWork<TAnswer>(coordinator, serve) { DeadlineMilliseconds = Deadline(0) });
    }

    public Task<GroupResult> ChangeAsync(string group, Func<GroupCoordinator, GroupCommand> command) =>
        AskAsync<GroupResult>(group, (work, machine) => work.Propose(command(machine), static result => result));

    /// <summary>As <see cref="Find"/>, but fails once the reserve of a full disk is used up.</summary>
    public PartitionInfo FindWritable(string group)
    {
        var coordinator = Find(group);
        var refusal = WriteCheck.RefuseProgress(services.Shards.Services, coordinator, services.Options.BrokerId);
        return refusal is { Code: ErrorCode.StorageFull } ? throw refusal : coordinator;
    }

    /// <summary>Accepts the names that Kafka clients use, so that native tools can manage their groups.</summary>
    public static bool IsValidName(string group) =>
        group.Length is > 0 and <= NameLengthMax && !group.Any(char.IsControl);

    /// <inheritdoc cref="IsValidName"/>
    public static void RequireName(string group)
    {
        if (!IsValidName(group))
        {
            throw GroupTable.InvalidName(group).ToException();
        }
    }

    public static void RequireShort(IEnumerable<string?> names)
    {
        if (names.Any(static name => name?.Length > NameLengthMax))
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"Ids and names in a group have at most {NameLengthMax} characters.");
        }
    }

    public long Deadline(int timeoutMs) => services.Time.GetMilliseconds() + (long)services.AdminTimeout(timeoutMs).TotalMilliseconds;
}
