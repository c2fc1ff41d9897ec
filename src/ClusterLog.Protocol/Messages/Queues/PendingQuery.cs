using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Selects pending records.</summary>
/// <param name="From">The lowest offset.</param>
/// <param name="To">The highest offset, inclusive.</param>
/// <param name="RecordsMax">0 to 10,000; more is capped.</param>
/// <param name="IdleMinMs">Skip records that were delivered less long ago.</param>
/// <param name="Consumer">Only this consumer's records; empty: all.</param>
/// <param name="ListsConsumers">Also list all consumers.</param>
[WireRecord]
internal sealed partial record PendingQuery(
    [WireField(Min = 0)] long From,
    long To,
    [WireField(Min = 0)] int RecordsMax,
    long IdleMinMs,
    string Consumer,
    bool ListsConsumers);
