using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Batches;

/// <summary>The limit on single records for which a batch was refused. A producer can send the others again.</summary>
/// <param name="BytesMax">The largest allowed record.</param>
/// <param name="ForbidsDelivery">Whether records must have no delivery attributes.</param>
/// <param name="TimestampMin">The earliest allowed timestamp, in Unix milliseconds.</param>
/// <param name="TimestampMax">The latest one.</param>
[WireRecord]
internal sealed partial record RecordLimits(
    int BytesMax = int.MaxValue,
    bool ForbidsDelivery = false,
    long TimestampMin = long.MinValue,
    long TimestampMax = long.MaxValue);
