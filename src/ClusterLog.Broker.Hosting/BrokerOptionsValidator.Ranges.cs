using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;

namespace ClusterLog.Broker.Hosting;

internal static partial class BrokerOptionsValidator
{
    private const long KiB = 1L << 10;
    private const long MiB = 1L << 20;
    private const long GiB = 1L << 30;

    /// <summary>What a frame holds beside its records: the request's fields and the batch's header.</summary>
    private const long FrameOverheadBytes = 4 * KiB;

    /// <summary>The ranges that depend on other settings, or have gaps.</summary>
    private static IEnumerable<OptionRule> RangeRules() =>
    [
        OptionRule.Bytes(
            "Limits.RecordBytesMax",
            o => o.Limits.RecordBytesMax,
            _ => KiB,
            o => Math.Max(KiB, o.Limits.FrameBytesMax - FrameOverheadBytes))
            .DependingOn("Limits.FrameBytesMax"),
        AtLeastAFrame("Limits.ConnectionBytesInFlightMax", o => o.Limits.ConnectionBytesInFlightMax, GiB),
        AtLeastAFrame("Limits.BytesWaitingMax", o => o.Limits.BytesWaitingMax, 64 * GiB),
        AtLeastAFrame("Limits.BytesBufferedMax", o => o.Limits.BytesBufferedMax, 64 * GiB),
        AtLeastAFrame("Limits.ReplyBytesBufferedMax", o => o.Limits.ReplyBytesBufferedMax, GiB),
        OptionRule.Bytes(
            "Limits.PeerFrameBytesMax",
            o => o.Limits.PeerFrameBytesMax,
            o => Math.Max(o.Limits.FrameBytesMax, o.Raft.AppendBytesMax) + MiB,
            _ => 256 * MiB)
            .DependingOn("Limits.FrameBytesMax and Raft.AppendBytesMax"),
        OptionRule.Bytes(
            "Limits.PeerOutboundBytesMax",
            o => o.Limits.PeerOutboundBytesMax,
            o => o.Limits.PeerFrameBytesMax,
            _ => 4 * GiB),
        OptionRule.Number(
            "Topics.PartitionsDefault", o => o.Topics.PartitionsDefault, 1, o => o.Topics.PartitionsPerTopicMax)
            .DependingOn("Topics.PartitionsPerTopicMax"),
        OptionRule.Number(
            "Raft.HeartbeatTicks", o => o.Raft.HeartbeatTicks, 1, o => Math.Max(1, o.Raft.ElectionTicks / 2))
            .DependingOn("Raft.ElectionTicks"),
        OptionRule.Bytes("Raft.InflightBytesMax", o => o.Raft.InflightBytesMax, o => o.Raft.AppendBytesMax, _ => GiB)
            .DependingOn("Raft.AppendBytesMax"),
        new("Storage.WalFileBytes",
            o => OptionText.FormatBytes(o.Storage.WalFileBytes),
            o => $"{OptionText.FormatBytes(WalFileBytesMin(o))} to 1 GiB, a multiple of 4 KiB, and room for two frames",
            o => o.Storage.WalFileBytes >= WalFileBytesMin(o)
                && o.Storage.WalFileBytes <= GiB
                && o.Storage.WalFileBytes % (4 * KiB) == 0),
        new("Replication.CatchUpBytesPerSecondMax",
            o => OptionText.FormatBytes(o.Replication.CatchUpBytesPerSecondMax),
            _ => "0, or 1 MiB to 16 GiB",
            o => o.Replication.CatchUpBytesPerSecondMax is 0 or >= MiB and <= 16 * GiB),
        OptionRule.Time(
            "Groups.SessionMin", o => o.Groups.SessionMin, _ => TimeSpan.FromSeconds(1), o => o.Groups.SessionMax)
            .DependingOn("Groups.SessionMax"),
    ];

    /// <summary>Two of the largest entries, in whole blocks.</summary>
    private static long WalFileBytesMin(BrokerOptions options) =>
        Math.Max(64 * KiB, ((2L * options.Limits.FrameBytesMax) + (8 * KiB) - 1) / (4 * KiB) * (4 * KiB));

    private static OptionRule AtLeastAFrame(string key, Func<BrokerOptions, long> get, long max) =>
        OptionRule.Bytes(key, get, o => o.Limits.FrameBytesMax, _ => max).DependingOn("Limits.FrameBytesMax");
}
