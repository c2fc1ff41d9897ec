using ClusterLog.Client.Connections;

namespace ClusterLog.Client.Producing;

/// <summary>The attempts to send a batch, one at a time. Each outcome goes to the partition's sender, whose loop is woken.</summary>
internal sealed class ProduceExchange(PartitionSender sender, ProducerBatch batch) : PendingProduce
{
    /// <summary>What was sent.</summary>
    public ProducerBatch Batch => batch;

    protected override void OnReturned(Handoff? handoff) => sender.OnReturned(this, handoff);
}
