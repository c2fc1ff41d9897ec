using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A fetch that also returns records of open transactions, and deleted records that a backup holds.</summary>
[WireRequest<FetchResponse>(59, Quota = ApiQuota.Fetch)]
internal sealed partial record ExportRecordsRequest(
    string Topic, int Partition, Guid TopicId, long Offset, int MaxBytes);
