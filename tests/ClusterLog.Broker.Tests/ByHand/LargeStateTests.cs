using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Tests.ByHand;

public sealed class LargeStateTests
{
    [Theory]
    [InlineData(1 << 10, 4)]
    [InlineData(17 << 20, 1)]
    public void Apply_SmallEntries_CheckpointsALargeStateLessOften(int stateBytes, int captures)
    {
        using var cluster = new HandCluster { Checkpoints = new() { EntriesMax = 10 } };
        var machine = new Machine(stateBytes);
        var replica = cluster.Start(1).Open(machine);
        cluster.AwaitLeader(machine.Address.Group);

        while (replica.Applied.Value < 45)
        {
            var proposal = new UnattendedProposal { DeadlineMilliseconds = long.MaxValue };
            replica.Propose(proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, new byte[1]);
            cluster.TickUntil(() => proposal.IsAnswered);
        }

        Assert.Equal(captures, machine.Captures);
    }

    private sealed class Machine(int stateBytes) : IPartitionMachine
    {
        public int Captures { get; private set; }

        public PartitionInfo Address { get; private set; } = HandCluster.Info(1);

        public Replica Replica { get; set; } = null!;

        public ReadOnlyMemory<byte> Capture()
        {
            Captures++;
            return new byte[stateBytes];
        }

        public void Follow(PartitionInfo address) => Address = address;

        public void TrimLog(PartitionLog log) => log.TrimTo(log.LastIndex);

        public void Apply(LogEntry entry)
        {
        }

        public void Restore(RaftSnapshot snapshot)
        {
        }

        public void OnApplied()
        {
        }

        public void OnLeaderChanged(ReplicaId leader, bool leads)
        {
        }

        public void OnStopped()
        {
        }
    }
}
