namespace ClusterLog.Client.FrontEnds;

/// <summary>A record whose lease nobody extends.</summary>
internal readonly record struct ReceivedRecord(LeasedRecord Leased, DateTimeOffset LeasedUntil);
