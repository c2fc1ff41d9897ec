namespace ClusterLog.Broker.Foundation.Options;

/// <summary>How replicas are moved and checked.</summary>
internal sealed class ReplicationOptions
{
    /// <summary>
    /// Bytes a second, 1 MiB to 16 GiB, that this broker reads from its disk for replicas that are coming into their groups;
    /// default 64 MiB; 0: no limit. Those that are members already, and what is read from memory, are not held back.
    /// </summary>
    public long CatchUpBytesPerSecondMax { get; set; } = 64L << 20;

    /// <summary>
    /// Partitions that the cluster moves at a time of its own accord, 1 to 1,000; default 8. Those that an operator moves by
    /// name count too, and are not held back. That of the broker which leads the metadata counts.
    /// </summary>
    public int MovesMax { get; set; } = 8;

    /// <summary>
    /// How long a broker may be out of the metadata leader's reach, up to 30 days, before what it holds is rebuilt on others;
    /// default 10 min; 0: never. That of the broker which leads the metadata counts, from when it began to lead.
    /// </summary>
    public TimeSpan ReplaceAfter { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Whether the controller levels the brokers and relieves filling disks without being asked.</summary>
    public bool AutoBalance { get; set; }

    /// <summary>How long the same brokers must have been up before automatic balancing moves anything.</summary>
    public TimeSpan BalanceAfter { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>The disk usage above which automatic balancing moves replicas away.</summary>
    public int DiskPercentMax { get; set; } = 85;

    /// <summary>How often this broker compares its replicas with the others; 0: never.</summary>
    public TimeSpan CompareInterval { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>How often this broker connects to the others' advertised client addresses; 0: never.</summary>
    public TimeSpan ProbeInterval { get; set; } = TimeSpan.FromSeconds(5);
}
