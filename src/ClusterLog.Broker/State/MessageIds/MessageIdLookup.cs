namespace ClusterLog.Broker.State.MessageIds;

/// <summary>What the archive says of a batch's ids.</summary>
/// <param name="Index">Who has asked.</param>
/// <param name="Number">The number of its question.</param>
/// <param name="Archivings">How often that had put ids there by then.</param>
/// <param name="Life">The life of the archive that the answer is from.</param>
/// <param name="Places">Where each id is; null where it is not there.</param>
internal sealed record MessageIdLookup(MessageIdIndex Index, long Number, int Archivings, int Life, MessageIdPlace?[] Places);
