using System.Text.Json;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Routes;

/// <summary>Authorizes the catalog entries that tell a gateway or a job what to do with a queue's messages.</summary>
internal static class QueueEntryRules
{
    /// <param name="newQueue">A queue that the same commit creates.</param>
    public static void Check(Authorizer access, CatalogEntry entry, string? newQueue)
    {
        var key = entry.Key;
        if (CatalogKinds.Of(entry).Writers != Writers.QueueOwners)
        {
            return;
        }

        // Adding one to an existing queue changes that queue, so Create is not enough.
        if (key.Resource != newQueue)
        {
            access.Subscription(key.Resource, AclOperation.Alter);
        }

        // The default exchange, whose name is empty, needs Write on each queue when a letter is sent.
        var exchange = key.Kind switch
        {
            DeadLetterRoute.Kind when DeadLetterRoute.Of(entry) is { Exchange: [_, ..] name } route =>
                QueueNames.Of(name, route.VirtualHost),
            AmqpValues.QueueKind when !entry.Value.IsEmpty && Decode(entry).DeadLetterExchange is [_, ..] name =>
                AmqpValues.Sibling(key.Resource, name),
            _ => null,
        };
        if (exchange is not null)
        {
            access.Topic(exchange, AclOperation.Write);
        }
    }

    private static AmqpValues.QueueValue Decode(CatalogEntry entry)
    {
        try
        {
            return AmqpValues.Decode<AmqpValues.QueueValue>(entry);
        }
        catch (JsonException error)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"The value of catalog entry {entry.Key} is invalid at {PrintableText.Shorten(error.Path ?? "$")}.");
        }
    }
}
