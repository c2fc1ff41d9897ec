using System.Globalization;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that register, join, drain and remove brokers.</summary>
internal static class BrokerRules
{
    /// <summary>The most replicas that a refusal names; the rest are counted.</summary>
    private const int ReplicasNamedMax = 10;

    public static Applied Register(MetadataSnapshot before, BrokerInfo broker)
    {
        if (RefuseUnfit(before, broker) is { } unfit)
        {
            return unfit;
        }

        // One that was removed does not come back by itself: it joins.
        if (before.IsRemoved(broker.BrokerId, broker.DirectoryId)
            || (before.Removed.ContainsKey(broker.BrokerId) && !before.Brokers.ContainsKey(broker.BrokerId)))
        {
            return RefuseRemoved(before, broker);
        }

        var isSameDirectory = before.Brokers.TryGetValue(broker.BrokerId, out var known)
            && known.DirectoryId == broker.DirectoryId;
        var since = isSameDirectory ? known!.DirectorySince : before.Version;
        return Done(before with
        {
            Brokers = before.Brokers.SetItem(
                broker.BrokerId, broker with { DirectorySince = since, State = known?.State ?? broker.State }),
        });
    }

    public static Applied Join(MetadataSnapshot before, JoinBrokerCommand command)
    {
        var broker = command.Broker;
        if (RefuseUnfit(before, broker) is { } unfit)
        {
            return unfit;
        }

        if (before.ClusterId == 0)
        {
            return Refuse(
                before, ErrorCode.MetadataNotAvailable, $"Broker {broker.BrokerId} cannot join a cluster without an id.");
        }

        if (before.IsRemoved(broker.BrokerId, broker.DirectoryId))
        {
            return RefuseRemoved(before, broker);
        }

        before.Brokers.TryGetValue(broker.BrokerId, out var known);
        var held = before.MetadataReplicas.GetValueOrDefault(broker.BrokerId);
        if (known is not null && held.DirectoryId == broker.DirectoryId && known.DirectoryId == broker.DirectoryId)
        {
            // The answer was lost on its way, or the broker has moved to another address since.
            var (again, result) = Register(before, broker);
            return new Applied(again, result with { Payload = held.Incarnation });
        }

        if (known is not null && known.DirectoryId != command.ReplacedDirectoryId)
        {
            return Refuse(
                before,
                ErrorCode.BrokerIdInUse,
                $"Broker {broker.BrokerId} at {broker.PeerAddress} cannot join: its id is in use by the broker at "
                + $"{known.PeerAddress}.");
        }

        var incarnation = AssignmentRules.PlacedNow(before, broker.BrokerId).Incarnation;
        return Done(
            before with
            {
                Brokers = before.Brokers.SetItem(
                    broker.BrokerId,
                    broker with { DirectorySince = before.Version, State = known?.State ?? BrokerState.Active }),
                MetadataReplicas = before.MetadataReplicas.SetItem(
                    broker.BrokerId, new MetadataReplica(incarnation, broker.DirectoryId)),
            },
            incarnation);
    }

    public static Applied SetState(MetadataSnapshot before, SetBrokerStateCommand command)
    {
        if (!before.Brokers.TryGetValue(command.BrokerId, out var broker))
        {
            return RefuseUnknownBroker(before, command.BrokerId);
        }

        if (command.State is not (BrokerState.Active or BrokerState.Draining))
        {
            return Refuse(
                before, ErrorCode.InvalidArgument, $"Broker {command.BrokerId} cannot be in state {(int)command.State}.");
        }

        if (command.State == BrokerState.Draining && IsLastActive(before, command.BrokerId))
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"Broker {command.BrokerId} cannot be drained: no other broker is active to take its replicas.");
        }

        return Done(broker.State == command.State
            ? before
            : before with { Brokers = before.Brokers.SetItem(command.BrokerId, broker with { State = command.State }) });
    }

    public static Applied Remove(MetadataSnapshot before, int id)
    {
        if (!before.Brokers.TryGetValue(id, out var broker))
        {
            // It was done before: who asks again is told the same. A member without a registration is a founder lost in a recovery.
            return before.Removed.ContainsKey(id) ? Done(before)
                : before.MetadataMembers.Contains(id) ? Done(before with { MetadataReplicas = before.MetadataReplicas.Remove(id), Removed = before.Removed.Add(id, 0) })
                : RefuseUnknownBroker(before, id);
        }

        if (before.ClusterId == 0)
        {
            return Refuse(
                before,
                ErrorCode.MetadataNotAvailable,
                $"Broker {id} cannot be removed until the cluster has an id, which it gets when all founding brokers "
                + "have registered.");
        }

        if (IsLastActive(before, id))
        {
            return Refuse(
                before, ErrorCode.InvalidArgument, $"Broker {id} cannot be removed: no other broker is active.");
        }

        if (WhatHolds(before, id) is { } held)
        {
            return Refuse(before, ErrorCode.BrokerNotEmpty, $"Broker {id} cannot be removed while it holds {held}.");
        }

        return before.MetadataVoters.Contains(id)
            ? Refuse(
                before,
                ErrorCode.BrokerNotEmpty,
                $"Broker {id} cannot be removed while it is a voter of the metadata log. Drain it, so that another "
                + "broker takes its place.")
            : Done(before with
            {
                Brokers = before.Brokers.Remove(id),
                MetadataReplicas = before.MetadataReplicas.Remove(id),
                Removed = before.Removed.SetItem(id, broker.DirectoryId),
            });
    }

    private static Applied? RefuseUnfit(MetadataSnapshot before, BrokerInfo broker)
    {
        if (broker.BrokerId < 1 || broker.ClientPort is < 0 or > ushort.MaxValue
            || LongestText(broker) > MetadataLimits.BrokerTextLengthMax)
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"Broker {broker.BrokerId} cannot be registered with client port {broker.ClientPort} and texts of up to "
                + $"{LongestText(broker)} characters: expected an id of at least 1, a port up to {ushort.MaxValue} and "
                + $"texts of at most {MetadataLimits.BrokerTextLengthMax}.");
        }

        return before.Recoveries.Exists(recovery => recovery.Fences(broker.BrokerId, clusterId: 0, broker.DirectoryId))
            ? Refuse(before, ErrorCode.BrokerRemoved, $"The registration is refused, because {ClusterRecovery.Refusal(broker.BrokerId)}.")
            : RefuseLevels(before, broker);
    }

    private static int LongestText(BrokerInfo broker) => Math.Max(
        Math.Max(broker.ClientHost.Length, broker.PeerAddress.Length),
        Math.Max(Math.Max(broker.HttpAddress.Length, broker.Version.Length), broker.Rack.Length));

    /// <summary>
    /// One that does not speak the cluster's level could not read what is to come. At the first level there may be brokers
    /// that know no such rule, and what is refused here must be refused there too.
    /// </summary>
    private static Applied? RefuseLevels(MetadataSnapshot before, BrokerInfo broker) =>
        before.FeatureLevel == FeatureLevel.First || broker.Levels.Contains(before.FeatureLevel)
            ? null
            : Refuse(
                before,
                ErrorCode.FeatureLevelMismatch,
                $"Broker {broker.BrokerId} runs version {broker.Program}, which supports "
                + $"{broker.Levels}, but the cluster is at feature level {before.FeatureLevel}, which cannot be "
                + "lowered. Run a version that supports it.");

    /// <summary>A broker that has left and comes back with what it had is told so, whatever it asks for.</summary>
    private static Applied RefuseRemoved(MetadataSnapshot before, BrokerInfo broker) => Refuse(
        before,
        ErrorCode.BrokerRemoved,
        $"Broker {broker.BrokerId} was removed from the cluster with its data directory {broker.DirectoryId:x16}. To "
        + "rejoin, start it with an empty data directory.");

    /// <summary>Whether no other broker is active.</summary>
    private static bool IsLastActive(MetadataSnapshot before, int id) =>
        !before.Brokers.Values.Any(other => other.BrokerId != id && other.State == BrokerState.Active);

    /// <summary>The partitions of which a broker holds replicas, in words; null where there are none.</summary>
    private static string? WhatHolds(MetadataSnapshot before, int id)
    {
        var held = before.ByGroup.Values.Where(partition => !partition.RunningOn(id).IsNone).ToArray();
        if (held.Length == 0)
        {
            return null;
        }

        var named = held
            .OrderBy(static partition => partition.Topic, StringComparer.Ordinal)
            .ThenBy(static partition => partition.Partition)
            .Take(ReplicasNamedMax)
            .Select(static partition => partition.ToString());
        var rest = held.Length > ReplicasNamedMax
            ? string.Create(CultureInfo.InvariantCulture, $" and {held.Length - ReplicasNamedMax} more")
            : string.Empty;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{held.Length} {(held.Length == 1 ? "replica" : "replicas")}: {string.Join(", ", named)}{rest}");
    }

    private static Applied RefuseUnknownBroker(MetadataSnapshot before, int id) => Refuse(
        before,
        ErrorCode.UnknownBroker,
        $"Broker {id} is not in the cluster, whose brokers are [{string.Join(", ", before.Brokers.Keys)}].");
}
