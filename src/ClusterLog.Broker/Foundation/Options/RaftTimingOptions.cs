using ClusterLog.Raft;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>
/// The pace of consensus. The cluster's: brokers with different values elect leaders needlessly or late. The defaults
/// give a new leader 1 to 2 seconds after a crash, plus one round of votes.
/// </summary>
internal sealed class RaftTimingOptions
{
    [Setting("Duration of one Raft tick.", Min = "10 ms", Max = "10 s")]
    public TimeSpan TickInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    [Setting("Election timeout in ticks, randomized up to twice this value.", Min = "3", Max = "1,000")]
    public int ElectionTicks { get; set; } = 10;

    [Setting("Heartbeat interval in ticks.")]
    public int HeartbeatTicks { get; set; } = 3;

    /// <summary>A single entry may exceed it.</summary>
    [Setting("Maximum entry bytes per append message.", Min = "4 KiB", Max = "16 MiB")]
    public int AppendBytesMax { get; set; } = 1 << 20;

    /// <summary>At this limit and the next, the leader waits for the follower's response.</summary>
    [Setting("Maximum in-flight entry bytes per follower.")]
    public int InflightBytesMax { get; set; } = 16 << 20;

    [Setting("Maximum in-flight append messages per follower.", Min = "1", Max = "4,096")]
    public int InflightMessagesMax { get; set; } = 256;

    [Setting("Maximum uncommitted bytes per partition. Further writes fail with TooManyRequests.",
        Min = "1 MiB", Max = "4 GiB")]
    public long UncommittedBytesMax { get; set; } = 64L << 20;

    /// <summary>The same as the Raft core takes it.</summary>
    public RaftOptions ToRaftOptions() => new()
    {
        ElectionTicks = ElectionTicks,
        HeartbeatTicks = HeartbeatTicks,
        AppendBytesMax = AppendBytesMax,
        InflightBytesMax = InflightBytesMax,
        InflightMessagesMax = InflightMessagesMax,
        UncommittedBytesMax = UncommittedBytesMax,
    };
}
