using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Simulation.Transactions;

/// <summary>What the Kafka listener does for a producer with transaction version 2.</summary>
internal static class KafkaTransactionRequests
{
    /// <summary>The partition's leader adds it to the transaction, and then appends the batch.</summary>
    public static async Task<long?> EnlistAndProduceAsync(
        this TransactionRequests at, string id, ProducerEpoch producer, byte[] batch)
    {
        var coordinator = TransactionCalls.Find(at.Life, InternalTopics.Transactions)
            ?? throw new BrokerException(ErrorCode.MetadataNotAvailable, "No coordinator is known.");
        var add = new TransactionCommand(TransactionVerb.Add, id, producer, producer.Id)
        {
            Participants = [at.Partition.Group],
        };
        var result = await at.Life.Transactions.EnlistAsync(coordinator.Group, add, CancellationToken.None);
        return result.Error == ErrorCode.None
            ? await at.ProduceAsync(batch)
            : throw new BrokerException(result.Error, result.Message!);
    }

    public static async Task<(bool IsCommitted, ProducerEpoch Next)> EndAndBumpAsync(
        this TransactionRequests at, string id, ProducerEpoch producer, bool commits, bool offersNext)
    {
        var commit = offersNext ? TransactionVerb.CommitAndOffer : TransactionVerb.CommitAndBump;
        var verb = commits ? commit : TransactionVerb.AbortAndBump;
        var end = new TransactionCommand(verb, id, producer, at.Life.MetadataService.NextProducerId().Value);
        var state = (await at.ProposeAsync(end)).State!;
        return (state.Last.IsCommitted, state.Producer);
    }
}
