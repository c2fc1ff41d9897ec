using System.Collections.Immutable;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <content>The cluster's own id, brokers that join it, and who votes on the metadata.</content>
internal sealed partial class MetadataState
{
    /// <summary>The first to name the cluster has named it for ever; whoever asks later gets that name.</summary>
    private static Applied NameCluster(MetadataSnapshot before, NameClusterCommand command)
    {
        if (before.ClusterId != 0)
        {
            return Done(before, before.ClusterId);
        }

        if (command.ClusterId == 0 || command.Founders.IsEmpty || !command.Founders.All(before.Brokers.ContainsKey))
        {
            return Refuse(
                before,
                ErrorCode.MetadataNotAvailable,
                $"The cluster cannot be given id {command.ClusterId:x16} with founders "
                + $"[{string.Join(", ", command.Founders)}]: expected registered ones, found "
                + $"[{string.Join(", ", before.Brokers.Keys)}].");
        }

        var founders = command.Founders.ToImmutableSortedSet();
        return Done(
            before with { ClusterId = command.ClusterId, Founders = founders, MetadataVoters = founders },
            command.ClusterId);
    }

    private static Applied Join(MetadataSnapshot before, JoinBrokerCommand command)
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
                $"Broker {broker.BrokerId} at {broker.PeerAddress} cannot join: the id is that of the broker at "
                + $"{known.PeerAddress}.");
        }

        var incarnation = PlacedNow(before, broker.BrokerId).Incarnation;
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

    /// <summary>Decided on what was so a moment ago; who has changed it since will be looked at again.</summary>
    private static Applied SetVoters(MetadataSnapshot before, SetMetadataVotersCommand command)
    {
        var voters = command.Voters.ToImmutableSortedSet();
        if (voters.SetEquals(before.MetadataVoters))
        {
            return Done(before);
        }

        if (!before.MetadataVoters.SetEquals(command.Before)
            || voters.IsEmpty
            || !voters.IsSubsetOf(before.MetadataMembers))
        {
            return Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"The voters on the metadata cannot become [{string.Join(", ", voters)}]: they are "
                + $"[{string.Join(", ", before.MetadataVoters)}], expected [{string.Join(", ", command.Before)}], of the "
                + $"members [{string.Join(", ", before.MetadataMembers)}].");
        }

        return Done(before with { MetadataVoters = voters });
    }

    /// <summary>A broker that has left and comes back with what it had is told so, whatever it asks for.</summary>
    private static Applied RefuseRemoved(MetadataSnapshot before, BrokerInfo broker) => Refuse(
        before,
        ErrorCode.BrokerRemoved,
        $"Broker {broker.BrokerId} was removed from the cluster with its data directory {broker.DirectoryId:x16}: with an "
        + "empty one it may join again.");
}
