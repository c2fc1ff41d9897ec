using System.Net;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Policies;

/// <summary>Commits planned changes as the users who caused them. Thread safe.</summary>
/// <param name="version">The version entry of the policies. A change fails if they have changed since.</param>
internal sealed class PolicyWriter(ILocalBroker broker, Callers callers, TopologyCache cache, CatalogEntry version)
{
    private CatalogChange Unchanged => CatalogChange.Check(version.Key, version.Version);

    public async Task ApplyAsync(PolicyChange change, CancellationToken cancellationToken)
    {
        using var lease = await RentAsync(change.Cause?.Entry ?? version, cancellationToken);
        await (change switch
        {
            PolicyChange.OfExchange exchange =>
                lease.Client.Admin.Catalog.ChangeAsync([Unchanged, exchange.Change], cancellationToken),
            _ => AlterQueueAsync((PolicyChange.OfQueue)change, lease, cancellationToken),
        });
    }

    /// <summary>Only what differs, so that settings made through other APIs stay.</summary>
    private static Dictionary<string, string> ChangedSettings(QueueDefinition current, QueueDefinition wanted)
    {
        var (before, after) = (current.ToSettings(), wanted.ToSettings());
        var changed = after.Except(before).ToDictionary();
        foreach (var name in before.Keys.Except(after.Keys))
        {
            // The default of this setting is the name of a topic.
            changed[name] = name == SubscriptionSetting.DeadLetterTopic ? "none" : "default";
        }

        return changed;
    }

    private async Task AlterQueueAsync(
        PolicyChange.OfQueue change, ClientLease lease, CancellationToken cancellationToken)
    {
        var (current, wanted) = (change.Current, change.Policies.ApplyTo(change.Current));
        var keepsRoute = current.RouteOf(change.Name) == wanted.RouteOf(change.Name);
        if (!wanted.NeedsDeadLetterBuffer)
        {
            wanted = wanted with { DeadLetterBuffer = null };
        }
        else if (!keepsRoute || change.ReplacesBuffer || current.DeadLetterBuffer is null)
        {
            // The old buffer forwards the letters that it has, and is then deleted.
            using var owner = await RentAsync(FindBufferOwner(change, wanted), cancellationToken);
            await using var queues = new QueueDeclarations(new(change.Name.VirtualHost, owner, broker, cache));
            var buffer = await queues.CreateDeadLetterBufferAsync(change.Name.Name, wanted, cancellationToken);
            wanted = wanted with { DeadLetterBuffer = buffer };
        }

        var put = CatalogChange.Put(change.Entry with { Value = Definitions.Encode(wanted) }, change.Entry.Version);
        await lease.Client.AlterQueueAsync(
            change.Entry.Key.Resource, ChangedSettings(current, wanted), [Unchanged, put], cancellationToken);
    }

    /// <summary>
    /// Letters are forwarded with the rights of the buffer's creator, so that must be whoever chose their exchange.
    /// </summary>
    private CatalogEntry FindBufferOwner(PolicyChange.OfQueue change, QueueDefinition wanted)
    {
        var table = change.Policies.Merge();
        if (wanted.DeadLetterExchange is null
            || (wanted.DeadLetterExchange == table.Find(PolicyKeys.DeadLetterExchange).Text
                && wanted.DeadLetterRoutingKey == table.Find(PolicyKeys.DeadLetterRoutingKey).Text
                && !wanted.DeclaredArguments().ContainsKey(QueueArguments.DeadLetterExchange)))
        {
            return (wanted.DeadLetterExchange is null ? change.Cause : change.Policies.Regular)?.Entry ?? version;
        }

        var old = broker.Catalog.Find(DeadLetterRoute.KeyOf(change.Current.DeadLetterBuffer ?? string.Empty));
        var isDeclared = DeadLetterRoute.Of(old)?.Exchange == wanted.DeadLetterExchange
            && (wanted.DeadLetterRoutingKey is not { } key || key == table.Find(PolicyKeys.DeadLetterRoutingKey).Text);
        return isDeclared
            ? old!
            : throw AmqpException.Precondition("its dead-letter arguments differ from those that it was declared with");
    }

    private Task<ClientLease> RentAsync(CatalogEntry entry, CancellationToken cancellationToken) => callers.RentAsync(
        callers.Owner(IPAddress.Parse(entry.WriterHost), entry.Writer, entry.Version), cancellationToken);
}
