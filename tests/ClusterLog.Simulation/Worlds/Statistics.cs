namespace ClusterLog.Simulation.Worlds;

/// <summary>What happened in a simulation, counted.</summary>
internal sealed class Statistics
{
    /// <summary>Entries that were committed, over all groups.</summary>
    public long Committed { get; set; }

    /// <summary>Replicas that became leader.</summary>
    public long Elections { get; set; }

    /// <summary>Brokers that lost power, were killed or gave up, and came back.</summary>
    public long Crashes { get; set; }

    /// <summary>Disks that were damaged or lost, found out, replaced, and filled again.</summary>
    public long CorruptionsRepaired { get; set; }

    /// <summary>Records that workers have acknowledged, and know it.</summary>
    public long WorkDone { get; set; }

    /// <summary>Records that they have given up, as far as the partitions still have them in the end.</summary>
    public long DeadLetters { get; set; }

    /// <summary>Committed transactions.</summary>
    public long Transactions { get; set; }

    public long MessagesSent { get; set; }

    public long MessagesLost { get; set; }

    /// <summary>Virtual microseconds.</summary>
    public long Microseconds { get; set; }

    public long Steps { get; set; }

    /// <summary>The feature level of the release with which the world started. Not summed.</summary>
    public int StartLevel { get; set; }

    /// <summary>The highest feature level that any broker has applied. Not summed.</summary>
    public int Level { get; set; }

    public void Add(Statistics other)
    {
        Committed += other.Committed;
        Elections += other.Elections;
        Crashes += other.Crashes;
        CorruptionsRepaired += other.CorruptionsRepaired;
        WorkDone += other.WorkDone;
        DeadLetters += other.DeadLetters;
        Transactions += other.Transactions;
        MessagesSent += other.MessagesSent;
        MessagesLost += other.MessagesLost;
        Microseconds += other.Microseconds;
        Steps += other.Steps;
    }
}
