using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>
/// Setting a topic's expiry time is authorized as its deletion. The deletion itself then needs no right or account.
/// </summary>
internal static class TopicExpiry
{
    private const string Action = "ExpireTopic";

    /// <summary>Authorizes and marks a stamped change that sets an expiry time. Returns any other as it is.</summary>
    public static CatalogChange Admit(ServiceRequest request, CatalogChange change)
    {
        if (change.Action != CatalogAction.Put || !ExpiryEntry.Is(change.Entry))
        {
            return change;
        }

        var (access, topic) = (request.Access, change.Entry.OwnerTopic);
        access.Topic(topic, AclOperation.Delete);

        // Audit mode serves a request that it would deny, but must not turn it into a lasting grant.
        var isMarked = request.Services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Streams
            && (access.Mode == AuthorizationMode.Off
                || access.Allows(AclResourceType.Topic, topic, AclOperation.Delete));
        return isMarked ? change with { Entry = ExpiryEntry.MarkAuthorized(change.Entry) } : change;
    }

    /// <summary>
    /// Deletes the topic of an authorized entry whose time has passed, unless the entry has changed. The audit event
    /// names the entry's writer.
    /// </summary>
    /// <exception cref="BrokerException">Transient: a subscription may still owe dead letters.</exception>
    public static async Task DeleteAsync(ClientServices services, CatalogEntry due, CancellationToken cancellationToken)
    {
        var (snapshot, name) = (services.Metadata.Snapshot, due.OwnerTopic);
        if (snapshot.Catalog.Find(due.Key) is not { } entry || entry.Version != due.Version)
        {
            return;
        }

        var id = snapshot.Topics[name].Id;
        var version = snapshot.FeatureLevel >= FeatureLevel.Failover ? entry.Version : 0;
        await RequireNothingOwedAsync(services, snapshot, snapshot.Topics[name], cancellationToken);
        try
        {
            await services.MetadataService.DeleteTopicAsync(
                name, services.AdminTimeout(0), cancellationToken, id, expiryVersion: version);
            Audit(AuditOutcome.Succeeded, "");
        }
        catch (BrokerException error)
            when (error.Code is ErrorCode.UnknownTopic or ErrorCode.TopicRecreated or ErrorCode.CatalogConflict)
        {
            // Somebody else has deleted it, or has changed its expiry.
        }
        catch (OperationCanceledException) when (services.Metadata.Snapshot.Topics.GetValueOrDefault(name)?.Id != id)
        {
            // The deletion removes the entry, which can cancel its job before the result arrives.
            Audit(AuditOutcome.Succeeded, "");
        }
        catch (Exception error) when (error is BrokerException or OperationCanceledException)
        {
            Audit(AuditOutcome.Failed, error is BrokerException known ? $"failed with {known.Code}: " : "cancelled: ");
            throw;
        }

        void Audit(AuditOutcome outcome, string failure)
        {
            var host = IPAddress.TryParse(entry.WriterHost, out var address) ? address : IPAddress.None;

            // A link's source may not have told it the writer.
            var user = entry.Writer.Length > 0 ? entry.Writer : NameFilter.Hidden;
            var writer = new AccessCheck(services, user, host, Action).Caller;
            services.Audit.Record(writer, Action, $"topic:{name}", outcome, $"{failure}delete the expired topic");
        }
    }

    private static async Task RequireNothingOwedAsync(
        ClientServices services, MetadataSnapshot snapshot, TopicInfo topic, CancellationToken cancellationToken)
    {
        var queues = topic.Subscriptions.Where(static queue => queue.Settings.KeepsRejected);
        var owing = await new OwedLetterProbe(services).FindOwingAsync(snapshot, queues, topic, cancellationToken);
        if (owing.Count > 0)
        {
            var name = topic.Subscriptions.First(queue => owing.Contains(queue.Id)).Name;
            throw new BrokerException(
                ErrorCode.TooManyRequests,
                $"Topic '{topic.Name}' has expired, but is kept until '{name}' is known to owe no dead letters. "
                + "If that lasts, clusterlog subscription describe says why.");
        }
    }
}
