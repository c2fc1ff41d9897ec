namespace ClusterLog.Client;

/// <summary>
/// Chooses the partition for a record that does not specify one. Called by the code that produces the record, possibly
/// more than once per record and concurrently on several threads. It must return quickly. Exceptions propagate to the
/// caller. When a topic grows, the producer's own thread calls it again for buffered records, and an exception then
/// fails the record.
/// </summary>
/// <param name="record">The record. Do not keep its memory after returning.</param>
/// <param name="partitionCount">The topic's partition count, which is at least 1 and may increase.</param>
/// <returns>
/// The zero-based partition, or null for the default: the key's hash, or sticky partitioning for records without a key.
/// <see cref="ClusterLogClient.GetAsync"/> always looks up a key by its hash.
/// </returns>
public delegate int? Partitioner(ProducerRecord record, int partitionCount);
