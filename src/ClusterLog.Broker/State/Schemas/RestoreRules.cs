using ClusterLog.Protocol.Schemas;
using static ClusterLog.Broker.State.Schemas.SchemaOutcome;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>
/// Merges a part of a backup into the store. Pure and idempotent. It replaces nothing: what conflicts is left out.
/// </summary>
internal static class RestoreRules
{
    public static SchemaOutcome Merge(SchemaStore before, SchemaArchive part)
    {
        var schemas = part.Schemas.DistinctBy(static one => one.Id).ToDictionary(static one => one.Id);
        var store = part.Versions.Aggregate(
            before, (all, one) => schemas.TryGetValue(one.Id, out var schema) ? Merge(all, one, schema) : all);
        foreach (var settings in part.Settings)
        {
            store = store.SettingsOf(settings.Subject).IsEmpty ? store.With(settings) : store;
        }

        foreach (var (id, guid) in part.Retired)
        {
            store = store.ById.ContainsKey(id) || store.Retired.ContainsKey(id) ? store : store.Retire(id, guid);
        }

        return WithinLimit(before, store with
        {
            NextId = Math.Max(store.NextId, part.NextId),
            ForgottenUpTo = Math.Max(store.ForgottenUpTo, part.ForgottenUpTo),
        });
    }

    /// <summary>Describes the versions that cannot be merged, or after the merge, those that were left out.</summary>
    public static IEnumerable<string> FindConflicts(SchemaStore store, SchemaArchive part, bool isMerged) =>
        from version in part.Versions
        join schema in part.Schemas on version.Id equals schema.Id
        let reason = !store.AllowsId(schema.Id, schema.Guid)
                ? "this cluster has used its id for another schema, so its records would be misread"
            : isMerged && !Has(store, version) ? "a schema that it references is missing or differs"
            : null
        where reason is not null
        select $"Schema {schema.Id} (version {version.Version} of subject {Quote(version.Subject)}) is not "
            + $"restored: {reason}.";

    private static SchemaStore Merge(SchemaStore store, ArchivedVersion version, PackedSchema packed)
    {
        var subject = store.SubjectOf(version.Subject);
        if (!store.AllowsId(packed.Id, packed.Guid)
            || store.Link(packed, allowsDeleted: true) is not { Depth: <= SchemaLimits.ReferenceDepthMax } schema)
        {
            return store;
        }

        if (subject.Find(version.Version) is null)
        {
            return store.With(new StoredVersion(subject.Name, version.Version, schema, version.IsDeleted));
        }

        // The subject was created again. A soft-deleted version makes the id resolve, and leaves the latest as it is.
        return Has(store, version) || subject.NextNumber > int.MaxValue
            ? store
            : store.With(new StoredVersion(subject.Name, (int)subject.NextNumber, schema, IsDeleted: true));
    }

    private static bool Has(SchemaStore store, ArchivedVersion version) =>
        store.Find(new VersionKey(version.Subject, version.Version))?.Schema.Id == version.Id
        || store.SubjectOf(version.Subject).Versions.Exists(one => one.Schema.Id == version.Id);
}
