namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>Where a spilled record is.</summary>
/// <param name="BytesMax">Its length, rounded up by at most 8 %.</param>
/// <param name="Header">Its batch's, unless the record has its own.</param>
internal readonly record struct SpillPlace(long Offset, SpillFile File, int Position, int BytesMax, byte[]? Header);
