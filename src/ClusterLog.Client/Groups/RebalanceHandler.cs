namespace ClusterLog.Client;

/// <summary>
/// A callback for when partitions are assigned to, revoked from or lost by a <see cref="GroupConsumer"/>.
/// </summary>
/// <param name="consumer">
/// The consumer. The callback may commit, seek and pause, but must not read from it or dispose it.
/// </param>
/// <param name="partitions">The affected partitions. Consumption of the others continues.</param>
/// <param name="cancellationToken">
/// Cancelled when the callback runs out of time; see the option that it is assigned to.
/// </param>
/// <returns>A task for the callback. An exception stops the consumer and is thrown to its reader.</returns>
public delegate Task RebalanceHandler(
    GroupConsumer consumer, IReadOnlyList<AssignedPartition> partitions, CancellationToken cancellationToken);
