using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Moves;

/// <summary>Real metadata, with modelled disks of 100 GiB each, so that sizes are also percentages.</summary>
internal sealed class MoveScene
{
    private const long GiB = 1L << 30;

    private readonly MetadataState _state = new(NullLogger<MetadataState>.Instance);
    private readonly Dictionary<(int Broker, GroupId Group), int> _held = [];
    private ulong _index;

    public MoveScene(int brokers)
    {
        Watch = new(new(), Time);
        var version = FeatureLevel.Spoken.Announce("v");
        for (var broker = 1; broker <= brokers; broker++)
        {
            Apply(new RegisterBrokerCommand(new BrokerInfo(broker, "h", 1, "p:1", "", version, broker)));
        }
    }

    public ManualTimeProvider Time { get; } = new();

    public MoveWatch Watch { get; }

    public MetadataSnapshot Snapshot => _state.Snapshot;

    /// <summary>What other programs take of each disk.</summary>
    public Dictionary<int, int> Ballast { get; } = [];

    public HashSet<int> Down { get; } = [];

    public HashSet<int> Gone { get; } = [];

    public int Reserve { get; init; }

    /// <summary>Creates a topic with one partition.</summary>
    public GroupId Create(int size, params int[] brokers)
    {
        var name = $"t{Snapshot.Topics.Count:D2}";
        Apply(new CreateTopicCommand(name, 1, brokers.Length, 5, [brokers.ToImmutableArray()]));
        var group = Snapshot.Topics[name].Partitions[0].Group;
        foreach (var broker in brokers)
        {
            Hold(broker, group, size);
        }

        return group;
    }

    /// <summary>Gives each broker a rack, named by a letter of the text, and sets the cluster's leader racks.</summary>
    public void SetRacks(string racks, string leaderRacks)
    {
        foreach (var broker in Snapshot.Brokers.Values)
        {
            var rack = $"{racks[broker.BrokerId - 1]}";
            Apply(new RegisterBrokerCommand(broker with { Rack = rack, LeaderRacks = leaderRacks }));
        }
    }

    public void Hold(int broker, GroupId group, int size) => _held[(broker, group)] = size;

    public void Move(GroupId group, params int[] brokers) => Apply(new AssignReplicasCommand(group, [.. brokers]));

    public void Drain(int broker) => Apply(new SetBrokerStateCommand(broker, BrokerState.Draining));

    /// <summary>Completes a move: copies to its targets, and deletes the replicas that have left.</summary>
    public void Finish(GroupId group)
    {
        var holders = _held.Keys.Where(key => key.Group == group).ToArray();
        var size = holders.Max(key => _held[key]);
        Array.ForEach(holders, key => _held.Remove(key));
        foreach (var replica in Snapshot.ByGroup[group].Replicas)
        {
            Hold(replica.Value, group, size);
        }

        Apply(new ReachAssignmentCommand(group, Snapshot.ByGroup[group].AssignedAt));
    }

    public int UsedOn(int broker) =>
        Ballast.GetValueOrDefault(broker) + _held.Where(held => held.Key.Broker == broker).Sum(held => held.Value);

    public MoveConditions Observe()
    {
        var reachable = Snapshot.Brokers.Keys.Except(Down).Except(Gone).ToHashSet();
        var measured = new MoveConditions(reachable)
        {
            Gone = Gone,
            Disks = reachable.ToDictionary(broker => broker, UsageOf),
            DiskPercentMax = 85,
        };
        return Watch.Observe(Snapshot, measured);
    }

    /// <summary>Plans after some time, and begins the moves.</summary>
    public MovePlan Round(int seconds = 1, int movesMax = 8)
    {
        Time.Advance(TimeSpan.FromSeconds(seconds));
        var plan = MovePlanner.Next(Snapshot, Observe(), movesMax);
        foreach (var move in plan.Moves)
        {
            Move(move.Partition.Group, [.. move.Brokers]);
            if (move.Cancels is { } stuck)
            {
                Watch.OnCancelled(move.Partition, stuck);
            }
        }

        return plan;
    }

    public void Apply(MetadataCommand command) => Assert.Equal(
        ErrorCode.None, _state.Apply(new LogIndex(++_index), MetadataCommandCodec.Encode(command)).Error);

    private DiskUsage UsageOf(int broker)
    {
        var replicas = _held.Where(held => held.Key.Broker == broker && held.Value > 0)
            .Select(held => new ReplicaSize(held.Key.Group, held.Value * GiB, IsOnDisk: true));
        return new(UsedOn(broker) * GiB, 100 * GiB, [.. replicas]) { ReserveBytes = Reserve * GiB };
    }
}
