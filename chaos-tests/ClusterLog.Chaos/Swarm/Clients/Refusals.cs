using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>The rules by which healthy brokers may refuse all records of a sender.</summary>
internal static class Refusals
{
    public static bool MayRefuse(LedgerView ledger, Sender sender)
    {
        var rules = ledger.Rules;
        var hasSeveralPartitions = rules.Has(Effect.Grows) || rules.Has(Effect.Resizes);

        // A compacted topic needs keys, and takes none of the key hashes that some gateways add.
        return MayBeFull(ledger)
            || rules.MayCompact
            || (sender.Has(Traits.Transactions) && rules.TopicValues("durability").Contains("memory"))
            || (sender.Kind.NeedsQueue && !ledger.Queues.Any(queue => queue.Name == sender.Topic))
            || (sender.Kind.Name == ClientTable.Redis && hasSeveralPartitions);
    }

    public static bool MayBeFull(LedgerView ledger) =>
        ledger.Rules.TopicHasDepth || ledger.Queues.Any(ledger.Rules.QueueHasDepth);
}
