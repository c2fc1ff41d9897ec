using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Decides whether brokers may give a subscription the topic NAME.dead when a consumer needs it. Consumers need no
/// right to create it, but it stays inside the subscription's tenant, and deny rules apply.
/// </summary>
internal static class AutomaticLetterTopic
{
    /// <summary>Why a consumer's request must not create the topic of a subscription. Denials are audited.</summary>
    public static LetterRefusal Check(ServiceRequest request, string subscription)
    {
        // Whatever the caller's rights, because the other tenant's administrators can grant them.
        var topic = subscription + SubscriptionInfo.DeadLetterSuffix;
        var access = request.Access;
        var tenants = access.Snapshot.Security.Tenants;
        if (tenants.Of(topic)?.Name != tenants.Of(subscription)?.Name)
        {
            return LetterRefusal.OtherTenant;
        }

        var isDenied = access.Mode != AuthorizationMode.Off
            && (access.Denies(AclResourceType.Topic, topic, isPrefix: false, AclOperation.Write)
                || (!access.Snapshot.Topics.ContainsKey(topic)
                    && access.Denies(AclResourceType.Topic, topic, isPrefix: false, AclOperation.Create)));
        return isDenied && access.Deny($"topic:{topic}", $"is denied the dead-letter topic '{topic}'") is not null
            ? LetterRefusal.Denied
            : LetterRefusal.None;
    }

    /// <summary>Why a subscription's dead records cannot move on, and what settles it. Empty if they can.</summary>
    public static string Explain(NameFilter names, MetadataSnapshot snapshot, SubscriptionInfo subscription)
    {
        if (!LetterQueues.ParksDead(snapshot, subscription))
        {
            return string.Empty;
        }

        var (name, settings) = (subscription.Name, subscription.Settings);
        var alter = $"clusterlog subscription alter {name} --config {SubscriptionSetting.DeadLetterTopic}=TOPIC";
        if (settings.AwaitsLetterTopic)
        {
            var refused = subscription.FormerName + SubscriptionInfo.DeadLetterSuffix;
            return $"Dead-lettering records are parked, because topic '{refused}' "
                + $"{Describe(settings.LetterRefusal)}. To move them to another topic, create it and run: {alter}";
        }

        var topic = SubscriptionFilter.ApplyToTopic(names, subscription.FormerName, settings.DeadLetterTopic);
        if (DeadLetterRoute.QueueOf(settings.DeadLetterTopic) is not null)
        {
            // Its route was deleted with it, so a new topic of that name would keep the letters.
            return $"Dead-lettering records are parked, because topic '{topic}', which passed them on to an exchange, "
                + $"was deleted. To move them to a queue or another topic, run: {alter}";
        }

        var remedy = $"Dead-lettering records are parked, because topic '{topic}' does not exist. Create it";

        // A pattern's dead-letter topic cannot be changed.
        return subscription.Patterns is null ? $"{remedy}, or run: {alter}" : $"{remedy}.";
    }

    private static string Describe(LetterRefusal refusal) => refusal switch
    {
        LetterRefusal.OtherTenant => "belongs to another tenant",
        LetterRefusal.Denied => "is denied to the consumer by an ACL",
        LetterRefusal.Taken => "already existed, and the consumer may not write to it",
        LetterRefusal.TenantLimit => "would exceed its tenant's limits",
        _ => "could not be created, or cannot hold dead letters",
    };
}
