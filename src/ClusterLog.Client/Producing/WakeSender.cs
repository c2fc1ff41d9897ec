namespace ClusterLog.Client.Producing;

/// <summary>Tells a partition's sender that a batch may be due.</summary>
/// <param name="isAlone">It is due at once, and its producer has no other: none that waits, and none in flight.</param>
internal delegate void WakeSender(bool isAlone);
