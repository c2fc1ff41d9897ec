using ClusterLog.Broker.State.Transactions;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;

namespace ClusterLog.Broker.Hosting.Recovery;

/// <summary>What a stopped broker holds, ordered by group. It contains no records.</summary>
internal sealed record SurvivorReport(int BrokerId, IReadOnlyList<ReplicaReport> Replicas)
{
    public bool HasSameLogs(SurvivorReport other) => Replicas.Select(Position).SequenceEqual(other.Replicas.Select(Position));

    private static (ulong, uint, ulong, ulong) Position(ReplicaReport one) => (one.Group, one.Incarnation, one.LastTerm, one.LastIndex);
}

/// <summary>One replica, as if its whole log were committed.</summary>
internal sealed class ReplicaReport
{
    public int BrokerId { get; set; }

    public uint Incarnation { get; set; }

    public ulong Group { get; set; }

    public ulong Term { get; set; }

    public ulong LastTerm { get; set; }

    public ulong LastIndex { get; set; }

    public long NextOffset { get; set; }

    public bool IsDamaged { get; set; }

    /// <summary>The broker's metadata lacks the group, so its entries were not interpreted.</summary>
    public bool IsUnknown { get; set; }

    /// <summary>The latest configuration; empty for the initial one.</summary>
    public byte[] Members { get; set; } = [];

    /// <summary>The encoded state of the metadata or of a group coordinator; otherwise empty.</summary>
    public byte[] State { get; set; } = [];

    /// <summary>The metadata index of the last durability change in the log.</summary>
    public ulong DurabilityAt { get; set; }

    /// <summary>The open transactions, and the outcomes since the newest checkpoint.</summary>
    public List<ParticipantCommand> Transactions { get; set; } = [];

    public ReplicaId ToIdentity() => new(BrokerId, Incarnation);

    public Configuration ToConfiguration(IEnumerable<ReplicaId> founders) => Members.Length > 0 ? ConfigurationCodec.Read(Members) : Configuration.Of(founders);
}

/// <summary>A recovery cannot proceed. The message tells the operator why.</summary>
internal sealed class RecoveryException(string message) : Exception(message);
