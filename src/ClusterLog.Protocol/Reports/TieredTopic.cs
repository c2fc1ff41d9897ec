using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Reports;

/// <summary>One tiered topic. The sizes count one replica of each reported partition.</summary>
/// <param name="Topic">Its name.</param>
/// <param name="Partitions">How many it has.</param>
/// <param name="ReportedPartitions">How many of them this broker leads and can report on.</param>
/// <param name="LocalBytes">On the leader's disk, whether uploaded or not.</param>
/// <param name="TieredBytes">In the object store.</param>
/// <param name="PendingBytes">Not uploaded yet.</param>
/// <param name="OverdueBytes">Not uploaded yet, and past the local retention.</param>
[WireRecord]
internal sealed partial record TieredTopic(
    string Topic,
    int Partitions,
    int ReportedPartitions,
    long LocalBytes,
    long TieredBytes,
    long PendingBytes,
    long OverdueBytes);
