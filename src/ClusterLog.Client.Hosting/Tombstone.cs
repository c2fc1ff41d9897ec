namespace ClusterLog.Client.Hosting;

/// <summary>
/// The message of a record without a value, which deletes its key from a compacted topic. A handler of this type gets
/// those records, and finds the key in <see cref="MessageContext.Key"/>. Sending it produces such a record.
/// </summary>
public sealed record Tombstone;
