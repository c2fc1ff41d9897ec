using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A replica that is catching up with its leader.</summary>
/// <param name="Broker">The broker that it is on.</param>
/// <param name="EntriesBehind">Its lag, in log entries.</param>
/// <param name="BytesBehind">The approximate size of those entries, in bytes.</param>
public sealed record LearnerStatus(BrokerId Broker, long EntriesBehind, long BytesBehind);
