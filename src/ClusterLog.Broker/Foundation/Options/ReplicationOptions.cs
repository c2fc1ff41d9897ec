namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How replicas are moved and checked.</summary>
internal sealed class ReplicationOptions
{
    /// <summary>It does not limit voters, or reads from memory.</summary>
    [Setting("Maximum disk read rate per broker for filling new replicas. 0 means unlimited.")]
    public long CatchUpBytesPerSecondMax { get; set; } = 64L << 20;

    [Setting("Compress the records that this broker replicates to other racks. Stored data does not change.")]
    public bool CompressBetweenRacks { get; set; }

    /// <summary>The controller's value applies. Manual moves count too, but do not wait.</summary>
    [Setting("Maximum concurrent automatic partition moves.", Min = "1", Max = "1,000")]
    public int MovesMax { get; set; } = 8;

    /// <summary>The controller's value applies, and counts from its election.</summary>
    [Setting("Time after which an unreachable broker's replicas are rebuilt elsewhere. 0 means never.",
        Min = "0 s", Max = "720 h")]
    public TimeSpan ReplaceAfter { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>The controller's value applies, and counts from its election.</summary>
    [Setting("Time after which a move that copies nothing is cancelled, and planned again if it is still needed.",
        Min = "1 s", Max = "720 h")]
    public TimeSpan MoveTimeout { get; set; } = TimeSpan.FromMinutes(10);

    [Setting("Move replicas to new or returned brokers, and away from filling disks.")]
    public bool AutoBalance { get; set; }

    [Setting("How long a broker must have been up before automatic balancing includes it.",
        Min = "1 s", Max = "24 h")]
    public TimeSpan BalanceAfter { get; set; } = TimeSpan.FromMinutes(5);

    [Setting("Disk usage limit for automatic moves. Balancing relieves disks above it, and stays 10 points lower.",
        Min = "20", Max = "100")]
    public int DiskPercentMax { get; set; } = 85;

    [Setting("Racks whose brokers lead, separated by commas, for topics without leader.racks and for the controller. "
        + "The value that most brokers have applies.")]
    public string LeaderRacks { get; set; } = string.Empty;

    [Setting("Whether this broker gives up its leaderships while it is far from the others or has thin links.")]
    public bool AvoidSlowLeaders { get; set; } = true;

    [Setting("How often this broker compares its replicas with the others. 0 means never.", Min = "0 s", Max = "24 h")]
    public TimeSpan CompareInterval { get; set; } = TimeSpan.FromMinutes(1);

    [Setting("How often this broker checks the others' advertised client addresses. 0 means never.",
        Min = "0 s", Max = "1 h")]
    public TimeSpan ProbeInterval { get; set; } = TimeSpan.FromSeconds(5);
}
