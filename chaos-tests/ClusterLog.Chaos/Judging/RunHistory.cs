using ClusterLog.Chaos.Workloads;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Chaos.Workloads.Kafka;
using ClusterLog.Chaos.Workloads.Recreation;
using ClusterLog.Chaos.Workloads.Transfers;
using ClusterLog.Checking.Linearizability;
using ClusterLog.Checking.Registers;

namespace ClusterLog.Chaos.Judging;

/// <summary>What a run's history holds, sorted by who is to judge it.</summary>
internal sealed class RunHistory
{
    // Partition 10 comes after partition 9.
    private static readonly Comparer<string> ByNumber =
        Comparer<string>.Create(static (one, other) => (one.Length, one).CompareTo((other.Length, other)));

    /// <summary>The beginning; null in a history that has none.</summary>
    public RunStart? Start { get; set; }

    /// <summary>By partition, in the order of their numbers.</summary>
    public SortedDictionary<string, PartitionHistory> Partitions { get; } = new(ByNumber);

    /// <summary>Operations on keys of the compacted topic, and on topics as the metadata has them.</summary>
    public List<KeyValuePair<string, Operation<RegisterInput, RegisterOutput>>> Registers { get; } = [];

    public List<KeyValuePair<string, Operation<RegisterInput, RegisterOutput>>> Topics { get; } = [];

    /// <summary>Clients that gave up what they should have gone on with, in words.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>The completed lifetimes of the re-created topics.</summary>
    public List<Generation> Generations { get; } = [];

    public List<LedgerAudit> Audits { get; } = [];

    public List<GatewayAudit> Gateways { get; } = [];

    public List<Workloads.Redis.RedisAudit> RedisStreams { get; } = [];

    public List<ShareAudit> Shares { get; } = [];

    public List<LeaderSpan> Leaders { get; } = [];

    /// <summary>Acknowledged records of all partitions, in the order of time.</summary>
    public List<Delivery> Deliveries { get; } = [];

    /// <summary>When an operation ended without success, in microseconds: it surely did nothing, or nobody knows.</summary>
    public List<long> FailedAt { get; } = [];

    public List<long> UnknownAt { get; } = [];

    /// <summary>All operations of clients.</summary>
    public long Operations { get; set; }

    /// <summary>Those that did what they were asked for.</summary>
    public long Succeeded => Operations - FailedAt.Count - UnknownAt.Count;

    /// <summary>When the load ended, in microseconds; the last event where it never did in order.</summary>
    public long QuietAt { get; set; }

    /// <summary>After start-up; null if the run did not count them.</summary>
    public long? Elections { get; set; }
}
