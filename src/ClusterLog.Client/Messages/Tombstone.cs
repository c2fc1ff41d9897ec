namespace ClusterLog.Client;

/// <summary>
/// The message of a record without a value, which deletes its key from a compacted topic. Sending it produces such a
/// record. A typed handler of it gets those records, and finds the key in its context.
/// </summary>
public sealed record Tombstone;
