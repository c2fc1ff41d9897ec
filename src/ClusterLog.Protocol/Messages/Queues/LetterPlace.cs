using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A topic whose partition 0 can hold dead letters of a subscription.</summary>
/// <param name="IsQueue">The topic's own subscription tracks the letters. Otherwise <c>NAME.redrive</c> does.</param>
/// <param name="IsBuffer">Brokers forward the letters from here to a dead-letter exchange.</param>
/// <param name="Count">
/// The subscription's letters; -1 unless the answering broker is the leader and has counted them.
/// </param>
[WireRecord]
internal sealed partial record LetterPlace(string Topic, bool IsQueue, bool IsBuffer, long Count);
