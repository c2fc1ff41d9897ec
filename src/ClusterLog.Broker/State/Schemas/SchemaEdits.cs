using System.Collections.Immutable;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>The primitive changes of a <see cref="SchemaStore"/>. Pure. They check no rules.</summary>
internal static class SchemaEdits
{
    /// <summary>Adds a version, and its schema if that is new. Can also replace a version of the same schema.</summary>
    public static SchemaStore With(this SchemaStore store, StoredVersion version)
    {
        store = store.ById.ContainsKey(version.Schema.Id) ? store : store.With(version.Schema);
        var subject = store.SubjectOf(version.Subject);

        // All versions share one instance of the name and of the schema.
        version = version with { Subject = subject.Name, Schema = store.ById[version.Schema.Id] };
        var index = subject.IndexOf(version.Number);
        var versions = index < 0 ? subject.Versions.Insert(~index, version) : subject.Versions.SetItem(index, version);
        return store.With(subject with { Versions = versions }) with
        {
            Uses = Add(store.Uses, version.Schema.Id, version.Key),
        };
    }

    /// <summary>Removes a version, and retires its schema's id if no other version has it.</summary>
    public static SchemaStore Without(this SchemaStore store, StoredVersion version)
    {
        var subject = store.Subjects[version.Subject];
        var versions = subject.Versions.RemoveAt(subject.IndexOf(version.Number));
        store = store.With(subject with { Versions = versions }) with
        {
            Uses = Remove(store.Uses, version.Schema.Id, version.Key),
        };
        return store.Uses.ContainsKey(version.Schema.Id) ? store : store.Without(version.Schema);
    }

    public static SchemaStore With(this SchemaStore store, SchemaSettings settings) => settings.Subject.Length == 0
        ? store with { Global = settings }
        : store.With(store.SubjectOf(settings.Subject) with { Settings = settings });

    public static SchemaStore Retire(this SchemaStore store, int id, Guid guid)
    {
        store = store with { Retired = store.Retired.SetItem(id, guid), NextId = Math.Max(store.NextId, id + 1L) };
        if (store.Retired.Count <= SchemaStoreLimits.RetiredMax)
        {
            return store;
        }

        var lowest = store.Retired.Keys.First();
        return store with
        {
            Retired = store.Retired.Remove(lowest),
            ForgottenUpTo = Math.Max(store.ForgottenUpTo, lowest),
        };
    }

    public static SchemaStore Remember(this SchemaStore store, long changeId, ImmutableArray<int> versions)
    {
        var recent = store.RecentChanges.Add((changeId, versions));
        return store with
        {
            RecentChanges = recent.Count > SchemaStoreLimits.RecentChangesMax ? recent.RemoveAt(0) : recent,
        };
    }

    /// <summary>Links a schema to the versions that it references; null if one is gone or has another schema.</summary>
    public static StoredSchema? Link(this SchemaStore store, PackedSchema schema, bool allowsDeleted)
    {
        var versions = schema.References.Select(reference => store.Find(KeyOf(reference)))
            .OfType<StoredVersion>()
            .Where(version => allowsDeleted || !version.IsDeleted)
            .ToList();
        var dependencies = versions.Select(static version => version.Schema).ToImmutableArray();
        return versions.Count == schema.References.Count
            && dependencies.Select(static one => one.Guid).SequenceEqual(schema.Dependencies)
                ? new(schema, dependencies)
                : null;
    }

    private static VersionKey KeyOf(SchemaReference reference) => new(reference.Subject, reference.Version);

    private static SchemaStore With(this SchemaStore store, StoredSubject subject) => store with
    {
        Subjects = subject.IsEmpty
            ? store.Subjects.Remove(subject.Name)
            : store.Subjects.SetItem(subject.Name, subject),
        SizeBytes = store.SizeBytes + subject.SizeBytes - store.SubjectOf(subject.Name).SizeBytes,
    };

    private static SchemaStore With(this SchemaStore store, StoredSchema schema) => store with
    {
        ById = store.ById.Add(schema.Id, schema),
        IdsByGuid = store.IdsByGuid.SetItem(
            schema.Guid, store.IdsByGuid.GetValueOrDefault(schema.Guid, []).Add(schema.Id).Sort()),
        IdsByImportedGuid = schema.PublicGuid == schema.Guid
            ? store.IdsByImportedGuid
            : Add(store.IdsByImportedGuid, schema.PublicGuid, schema.Id),
        Referrers = schema.Packed.References.Aggregate(
            store.Referrers, (all, reference) => Add(all, KeyOf(reference), schema.Id)),
        Retired = store.Retired.Remove(schema.Id),
        NextId = Math.Max(store.NextId, schema.Id + 1L),
        SizeBytes = store.SizeBytes + schema.SizeBytes,
    };

    private static SchemaStore Without(this SchemaStore store, StoredSchema schema)
    {
        var ids = store.IdsByGuid[schema.Guid].Remove(schema.Id);
        return store.Retire(schema.Id, schema.Guid) with
        {
            ById = store.ById.Remove(schema.Id),
            IdsByGuid = ids.IsEmpty ? store.IdsByGuid.Remove(schema.Guid) : store.IdsByGuid.SetItem(schema.Guid, ids),
            IdsByImportedGuid = Remove(store.IdsByImportedGuid, schema.PublicGuid, schema.Id),
            Referrers = schema.Packed.References.Aggregate(
                store.Referrers, (all, reference) => Remove(all, KeyOf(reference), schema.Id)),
            SizeBytes = store.SizeBytes - schema.SizeBytes,
        };
    }

    private static ImmutableDictionary<TKey, ImmutableSortedSet<T>> Add<TKey, T>(
        ImmutableDictionary<TKey, ImmutableSortedSet<T>> index, TKey key, T value)
        where TKey : notnull => index.SetItem(key, index.GetValueOrDefault(key, []).Add(value));

    private static ImmutableDictionary<TKey, ImmutableSortedSet<T>> Remove<TKey, T>(
        ImmutableDictionary<TKey, ImmutableSortedSet<T>> index, TKey key, T value)
        where TKey : notnull => index.GetValueOrDefault(key, []).Remove(value) is { IsEmpty: false } rest
            ? index.SetItem(key, rest)
            : index.Remove(key);
}
