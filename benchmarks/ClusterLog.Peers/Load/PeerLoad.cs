namespace ClusterLog.Peers.Load;

/// <summary>The shape of a load.</summary>
/// <param name="Partitions">How many streams or queues.</param>
/// <param name="RecordBytes">Bytes of each value.</param>
/// <param name="Duration">For how long records are sent.</param>
/// <param name="WarmUp">For how long before that, uncounted.</param>
/// <param name="Rate">Records per second; null for no limit.</param>
/// <param name="Window">The maximum number of unacknowledged records.</param>
/// <param name="Values">A file of values to send, back to back; null for random bytes.</param>
internal sealed record PeerLoad(
    int Partitions, int RecordBytes, TimeSpan Duration, TimeSpan WarmUp, double? Rate, int Window, string? Values);
