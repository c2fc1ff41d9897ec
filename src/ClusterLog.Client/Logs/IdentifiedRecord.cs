using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A record with its id.</summary>
/// <param name="Id">The record's id.</param>
/// <param name="Record">The record.</param>
public readonly record struct IdentifiedRecord(RecordId Id, ConsumedRecord Record);
