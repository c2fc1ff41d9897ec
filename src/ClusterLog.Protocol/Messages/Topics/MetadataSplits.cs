using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>How a topic has grown in key order.</summary>
/// <param name="Version">The metadata version of this description. Of two, the higher one counts.</param>
/// <param name="IsCopying">A link or a restore still fills the topic, so parents may end below a split.</param>
/// <param name="Growths">Oldest first.</param>
[WireRecord]
internal sealed partial record MetadataSplits(long Version, bool IsCopying, IReadOnlyList<MetadataGrowth> Growths);

/// <summary>One growth from N partitions. Each added partition c takes keys from its parent, c mod N.</summary>
/// <param name="To">The partition count afterwards.</param>
/// <param name="Offsets">For each of the N parents, the offset below which it has these keys; -1: pending.</param>
[WireRecord]
internal sealed partial record MetadataGrowth(int To, IReadOnlyList<long> Offsets);
