using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Broker.State.Schemas.SchemaOutcome;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>Soft and permanent deletion. Pure. Never grows the store, so it works at every limit.</summary>
internal static class DeletionRules
{
    /// <summary>The store remembers the deleted versions under the change's id.</summary>
    /// <param name="number">Null for the whole subject.</param>
    public static SchemaOutcome Delete(SchemaStore store, long changeId, string name, int? number, bool isPermanent)
    {
        if (store.FindChange(changeId) is not null)
        {
            return Done(store);
        }

        var subject = store.SubjectOf(name);
        var version = number switch
        {
            null => null,
            SubjectVersion.Latest => isPermanent ? subject.Last : subject.Latest ?? subject.Last,
            _ => subject.Find(number.Value),
        };
        var targets = number is null ? subject.Versions.FindAll(one => isPermanent || !one.IsDeleted)
            : version is null ? []
            : [version];
        var refusal = RefuseReadOnly(store, name)
            ?? (subject.Versions.IsEmpty ? UnknownSubject(name)
                : number is null ? RefuseSubject(subject, isPermanent)
                : version is null ? UnknownVersion(name, number.Value)
                : RefuseVersion(version, isPermanent))
            ?? RefuseReferenced(store, targets, isPermanent);
        if (refusal is not null)
        {
            return refusal.Value;
        }

        store = targets.Aggregate(
            store, (rest, one) => isPermanent ? rest.Without(one) : rest.With(one with { IsDeleted = true }));
        store = number is null ? store.With(SchemaSettings.None(name)) : store;
        return Done(store.Remember(changeId, [.. targets.Select(static one => one.Number)]));
    }

    private static SchemaOutcome? RefuseSubject(StoredSubject subject, bool isPermanent) =>
        (isPermanent, subject.Latest) switch
        {
            (false, null) => Refuse(
                ErrorCode.SubjectSoftDeleted,
                $"{NameOf(subject.Name)} was soft deleted. Delete it permanently to remove it."),
            (true, not null) => Refuse(
                ErrorCode.SubjectNotSoftDeleted,
                $"{NameOf(subject.Name)} was not deleted first before being permanently deleted."),
            _ => null,
        };

    private static SchemaOutcome? RefuseVersion(StoredVersion version, bool isPermanent) =>
        (isPermanent, version.IsDeleted) switch
        {
            (false, true) => Refuse(
                ErrorCode.SchemaVersionSoftDeleted,
                $"{Describe(version)} was soft deleted. Delete it permanently to remove it."),
            (true, false) => Refuse(
                ErrorCode.SchemaVersionNotSoftDeleted,
                $"{Describe(version)} was not deleted first before being permanently deleted."),
            _ => null,
        };

    // A soft-deleted schema still resolves, so its references must stay. The message names no other subject, because
    // the caller may not be allowed to see it.
    private static SchemaOutcome? RefuseReferenced(
        SchemaStore store, ImmutableList<StoredVersion> targets, bool isPermanent)
    {
        var deleted = targets.Select(static one => one.Key).ToHashSet();
        var blocked =
            from target in targets
            from referrer in store.ReferrersOf(target.Key)
            where (isPermanent || !referrer.IsDeleted) && !deleted.Contains(referrer.Key)
            select $"One or more references exist to the schema of {Describe(target)}. Delete the versions of "
                + $"schema {referrer.Schema.Id} "
                + (isPermanent ? "permanently first." : "first.");
        return blocked.FirstOrDefault() is { } message ? Refuse(ErrorCode.SchemaReferenced, message) : null;
    }

    private static string Describe(StoredVersion version) =>
        $"Subject {Quote(version.Subject)} Version {version.Number}";
}
