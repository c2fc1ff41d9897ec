namespace ClusterLog.Broker.Foundation.Options;

/// <summary>Consumer groups. The cluster's: that of the broker which leads a group's coordinator counts.</summary>
internal sealed class GroupOptions
{
    /// <summary>
    /// Coordinators that groups are spread over, 1 to 256; default 16. That of the broker which is asked for one first; fixed for
    /// ever then.
    /// </summary>
    public int Coordinators { get; set; } = 16;

    /// <summary>Most groups of one coordinator; default 10,000; 1 to 1,000,000. Full: TooManyGroups.</summary>
    public int GroupsMax { get; set; } = 10_000;

    /// <summary>Most members of a group; default 1,000; 1 to 10,000. Full: TooManyGroups.</summary>
    public int MembersMax { get; set; } = 1_000;

    /// <summary>
    /// Most offsets of a group, and most partitions that it consumes; default 100,000; 1 to 1,000,000. Full: TooManyGroups to who
    /// commits more; topics beyond it are not consumed, which the log says.
    /// </summary>
    public int OffsetsMax { get; set; } = 100_000;

    /// <summary>The shortest session that a member may ask for; default 1 s; 1 s to <see cref="SessionMax"/>. Less: InvalidArgument.</summary>
    public TimeSpan SessionMin { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest session that a member may ask for; default 30 min; 1 s to 30 min. More: InvalidArgument.</summary>
    public TimeSpan SessionMax { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>How long a group that nobody uses is kept, with its offsets; default 7 d; 1 min to 3,650 d.</summary>
    public TimeSpan OffsetsRetention { get; set; } = TimeSpan.FromDays(7);

    /// <summary>How long an empty classic Kafka group waits for more members before it rebalances; default 500 ms; 0 to 1 min.</summary>
    public TimeSpan KafkaInitialDelay { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The session timeout of KIP-848 members, which do not choose one; default 45 s, as in Kafka; 3 s to 30 min.</summary>
    public TimeSpan KafkaSession { get; set; } = TimeSpan.FromSeconds(45);
}
