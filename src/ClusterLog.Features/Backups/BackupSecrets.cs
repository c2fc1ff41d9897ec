using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Features.Backups;

/// <summary>
/// Removes the secrets from the metadata of an unencrypted backup, and names them for its restore. They are password
/// verifiers, access keys, catalog entries under <c>secret/</c>, and the URLs of push targets and SNS subscriptions,
/// which often hold a token. A note in the catalog stands for each. Its owner is a topic that cannot exist, so no user
/// can write one and no version restores one. A link's omitted secrets are null.
/// </summary>
internal static class BackupSecrets
{
    private const string NoteOwner = "(omitted secret)";
    private const string NotePrefix = "omitted/";
    private const string PasswordKind = "clusterlog.password";
    private const string AccessKeyKind = "clusterlog.access-key";

    public static bool IsNote(CatalogEntry entry) => entry.OwnerTopic == NoteOwner;

    public static bool HasOmittedEntries(MetadataSnapshot source) => source.Catalog.Entries.Any(static entry =>
        IsNote(entry) && entry.Key.Kind is not (NotePrefix + PasswordKind or NotePrefix + AccessKeyKind));

    /// <summary>The metadata without secrets, and how many things a restore will name.</summary>
    public static (MetadataSnapshot Snapshot, int Count) Remove(MetadataSnapshot snapshot)
    {
        var security = snapshot.Security;
        var users = security.Users.Values.Where(static user => !user.Verifiers.IsEmpty).ToList();
        var entries = snapshot.Catalog.Entries.Where(CatalogKinds.HoldsSecret)
            .Select(static entry => entry.Key).ToList();
        List<CatalogKey> omitted =
        [
            .. users.Select(static user => new CatalogKey(PasswordKind, AclResourceType.Cluster, user.Name)),
            .. security.AccessKeys.Values.Select(
                static key => new CatalogKey(AccessKeyKind, AclResourceType.Cluster, key.User, key.Id)),

            // A push target's note also stands for its signing secret.
            .. entries.Except(entries.Where(static key => key.Kind == PushTarget.Kind)
                .Select(static key => PushTarget.SecretKeyOf(key.Resource))),
        ];
        var catalog = entries.Aggregate(snapshot.Catalog, static (rest, key) => rest.Without(key));
        catalog = omitted.Aggregate(catalog, static (all, key) =>
            all.With(new(key with { Kind = NotePrefix + key.Kind }, default) { OwnerTopic = NoteOwner }));
        var locked = users.Count + security.AccessKeys.Count == 0 ? security : security with
        {
            Users = security.Users.SetItems(users.Select(static user => KeyValuePair.Create(user.Name, Lock(user)))),
            AccessKeys = security.AccessKeys.Clear(),
        };
        var links = snapshot.Links.SetItems(
            from link in snapshot.Links.Values
            where link.Secrets != new LinkSecrets()
            select KeyValuePair.Create(link.Name, link with { Secrets = null }));
        var result = snapshot with { Security = locked, Catalog = catalog, Links = links };
        return (result, Describe(result, MetadataSnapshot.Empty).Count());
    }

    /// <summary>
    /// For each omitted HTTP subscription, the entry that lets the deletion of its SNS topic find its queue.
    /// </summary>
    public static IEnumerable<CatalogEntry> DetachedQueues(MetadataSnapshot source) =>
        from note in source.Catalog.List(NotePrefix + SnsSubscriptionDefinition.Kind)
        let topic = source.Catalog.Find(note.Key with { Kind = SnsTopicDefinition.Kind, Name = "" })
        let name = (RouteDefinition.Of(topic) as SnsTopicDefinition)?.Name
        where IsNote(note) && name is not null
        let queue = SnsSubscriptionDefinition.HttpQueueOf(name, note.Key.Name)
        where source.Subscriptions.ContainsKey(queue)
        select new CatalogEntry(note.Key with { Kind = SnsSubscriptionDefinition.DetachedKind }, default)
        {
            OwnerSubscription = queue,
        };

    /// <summary>What must be created again after a whole restore. Existing users keep their passwords.</summary>
    public static IEnumerable<string> Describe(MetadataSnapshot source, MetadataSnapshot target)
    {
        var queues = DetachedQueues(source).ToDictionary(
            static entry => entry.Key with { Kind = SnsSubscriptionDefinition.Kind },
            static entry => entry.OwnerSubscription);

        // Subscribing again sets the push target.
        var snsTargets = queues.Values.Select(PushTarget.KeyOf).ToHashSet();
        var notes =
            from entry in source.Catalog.Entries
            where IsNote(entry) && entry.Key.Kind.StartsWith(NotePrefix, StringComparison.Ordinal)
            let key = entry.Key with { Kind = entry.Key.Kind[NotePrefix.Length..] }
            where key.Kind != PasswordKind || !target.Security.Users.ContainsKey(key.Resource)
            where !snsTargets.Contains(key)
            select "The backup is not encrypted, so it lacks " + Describe(key, queues.GetValueOrDefault(key));
        return notes.Concat(
            from link in source.Links.Values
            where link.Secrets is null
            let missing = string.Join(" and ", LinkCredentials.Missing(link.Definition, new()))
            select $"Link '{link.Name}' lacks {missing}, which only encrypted backups hold. To resume it, first run "
                + "'clusterlog link alter' with them. A failover does not need them.");
    }

    private static string Describe(CatalogKey key, string? snsQueue) => key.Kind switch
    {
        PasswordKind => $"the password of user '{key.Resource}'. Set a new one with 'clusterlog user password'.",
        AccessKeyKind =>
            $"access key '{key.Name}' of user '{key.Resource}'. Create another with 'clusterlog access-key create'.",
        PushTarget.Kind =>
            $"the push URL and signing secret of subscription '{key.Resource}'. Run 'clusterlog push set'.",
        SnsSubscriptionDefinition.Kind =>
            $"HTTP subscription {key.Name} of '{key.Resource}'. Subscribe the same URL to the SNS topic again, with "
            + "its attributes; it misses what is published before it has confirmed."
            + (snsQueue is null ? "" : $" Its undelivered notifications wait in queue '{snsQueue}', and are sent once "
                + "it is subscribed. Deleting that queue or the SNS topic discards them."),
        _ => $"the secret catalog entry {key}. Put it again.",
    };

    // No password hashes to zeros. Without any verifier, a token with the user's name could log in as that user.
    private static UserAccount Lock(UserAccount user) => user with
    {
        Verifiers =
        [
            .. user.Verifiers.Select(static verifier => verifier with
            {
                Salt = new byte[ScramVerifier.SaltBytes],
                StoredKey = new byte[verifier.StoredKey.Length],
                ServerKey = new byte[verifier.ServerKey.Length],
            }),
        ],
    };
}
