using ClusterLog.Protocol.Reports;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reports on a broker's object store, and on the tiered partitions that it leads.</summary>
[WireRequest<DescribeTieringResponse>(171)]
internal sealed partial record DescribeTieringRequest;

/// <summary>One broker's part of the tiering status.</summary>
/// <param name="Location">Empty without tiered storage.</param>
/// <param name="Topics">The tiered topics that the caller may describe.</param>
/// <param name="Failures">One for each operation that has failed since the broker started.</param>
[WireRecord]
internal sealed partial record DescribeTieringResponse(
    string Location, IReadOnlyList<TieredTopic> Topics, IReadOnlyList<TieringFailure> Failures);

/// <summary>The failures of one operation.</summary>
/// <param name="Operation">Upload, Read, Collect, Verify or Own.</param>
/// <param name="Count">Failures since the broker started.</param>
/// <param name="LastAtMs">The Unix time of the last one.</param>
/// <param name="Message">What failed last, and why.</param>
[WireRecord]
internal sealed partial record TieringFailure(string Operation, long Count, long LastAtMs, string Message);
