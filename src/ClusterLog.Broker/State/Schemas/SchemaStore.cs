using System.Collections.Immutable;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>
/// The schema registry's replicated state. Immutable; <see cref="SchemaEdits"/> keeps its indexes in step.
/// Invariants: a schema exists exactly while it has a version; every referenced version exists; an id stands for one
/// GUID forever; every id is below <see cref="NextId"/>.
/// </summary>
internal sealed record SchemaStore
{
    public static SchemaStore Empty { get; } = new();

    public ImmutableSortedDictionary<string, StoredSubject> Subjects { get; init; } =
        ImmutableSortedDictionary.Create<string, StoredSubject>(StringComparer.Ordinal);

    public ImmutableDictionary<int, StoredSchema> ById { get; init; } = ImmutableDictionary<int, StoredSchema>.Empty;

    /// <summary>The ids of each content, in ascending order.</summary>
    public ImmutableDictionary<Guid, ImmutableArray<int>> IdsByGuid { get; init; } =
        ImmutableDictionary<Guid, ImmutableArray<int>>.Empty;

    /// <summary>The ids that were imported with each GUID of another registry.</summary>
    public ImmutableDictionary<Guid, ImmutableSortedSet<int>> IdsByImportedGuid { get; init; } =
        ImmutableDictionary<Guid, ImmutableSortedSet<int>>.Empty;

    /// <summary>The versions of each id.</summary>
    public ImmutableDictionary<int, ImmutableSortedSet<VersionKey>> Uses { get; init; } =
        ImmutableDictionary<int, ImmutableSortedSet<VersionKey>>.Empty;

    /// <summary>The ids of the schemas that reference a version directly.</summary>
    public ImmutableDictionary<VersionKey, ImmutableSortedSet<int>> Referrers { get; init; } =
        ImmutableDictionary<VersionKey, ImmutableSortedSet<int>>.Empty;

    /// <summary>What permanently deleted ids stood for.</summary>
    public ImmutableSortedDictionary<int, Guid> Retired { get; init; } = ImmutableSortedDictionary<int, Guid>.Empty;

    /// <summary>The highest id that was evicted from <see cref="Retired"/>.</summary>
    public int ForgottenUpTo { get; init; }

    public long NextId { get; init; } = 1;

    /// <summary>The compressed schemas and the names, with an estimate of the indexes.</summary>
    public long SizeBytes { get; init; }

    public SchemaSettings Global { get; init; } = SchemaSettings.None("");

    /// <summary>The latest changes with the versions that they deleted, oldest first, to recognize retries.</summary>
    public ImmutableList<(long Id, ImmutableArray<int> Versions)> RecentChanges { get; init; } = [];

    /// <summary>Does not allocate.</summary>
    public StoredSchema? Find(int id) => ById.TryGetValue(id, out var schema) ? schema : null;

    /// <summary>Does not allocate.</summary>
    public StoredSchema? Find(Guid guid) => IdsByGuid.TryGetValue(guid, out var ids) ? ById[ids[0]] : null;

    /// <summary>By the GUID of its content, or by an imported one. Does not allocate.</summary>
    public StoredSchema? FindByAnyGuid(Guid guid) =>
        Find(guid) ?? (IdsByImportedGuid.TryGetValue(guid, out var ids) ? ById[ids.Min] : null);

    /// <summary>The schema that a key or value names. Does not allocate.</summary>
    public StoredSchema? Find(in SchemaFrame frame) => frame.Id > 0 ? Find(frame.Id) : FindByAnyGuid(frame.Guid);

    public StoredVersion? Find(VersionKey key) =>
        Subjects.TryGetValue(key.Subject, out var subject) ? subject.Find(key.Number) : null;

    /// <summary>The alias's target, or the name itself. Does not allocate.</summary>
    public string Resolve(string subject) =>
        Subjects.TryGetValue(subject, out var found) ? found.Settings.Config.Alias ?? subject : subject;

    /// <summary>A subject; an empty one if it does not exist.</summary>
    public StoredSubject SubjectOf(string name) =>
        Subjects.TryGetValue(name, out var subject) ? subject : new(SchemaSettings.None(name), []);

    /// <summary>
    /// A version of the subject or of its alias's target that has this schema. It is soft-deleted only if all such
    /// versions are. Does not allocate.
    /// </summary>
    public StoredVersion? FindVersion(string subject, StoredSchema schema) =>
        FindVersion(Resolve(subject), schema.Guid);

    /// <summary>The same for any content, without following an alias.</summary>
    public StoredVersion? FindVersion(string subject, Guid guid)
    {
        StoredVersion? found = null;
        foreach (var id in IdsByGuid.TryGetValue(guid, out var ids) ? ids : [])
        {
            // No version has the number 0, so the search ends before the subject's first.
            var uses = Uses[id];
            for (var i = ~uses.IndexOf(new(subject, 0)); i < uses.Count && uses[i].Subject == subject; i++)
            {
                var version = Find(uses[i])!;
                found = found is null || found.IsDeleted || !version.IsDeleted ? version : found;
            }
        }

        return found;
    }

    public IEnumerable<StoredVersion> VersionsOf(int id) =>
        Uses.TryGetValue(id, out var uses) ? uses.Select(key => Find(key)!) : [];

    public IEnumerable<StoredVersion> VersionsOf(Guid guid) =>
        IdsByGuid.TryGetValue(guid, out var ids) ? ids.SelectMany(VersionsOf) : [];

    /// <summary>The versions whose schemas reference this one directly, including soft-deleted ones.</summary>
    public IEnumerable<StoredVersion> ReferrersOf(VersionKey key) =>
        Referrers.TryGetValue(key, out var ids) ? ids.SelectMany(VersionsOf) : [];

    /// <summary>Whether an id can stand for this content without changing its meaning.</summary>
    public bool AllowsId(int id, Guid guid) =>
        Find(id) is { } schema ? schema.Guid == guid
        : Retired.TryGetValue(id, out var retired) ? retired == guid
        : id > ForgottenUpTo;

    /// <summary>What is set for a subject, or for the registry if the name is empty.</summary>
    public SchemaSettings SettingsOf(string subject) => subject.Length == 0 ? Global : SubjectOf(subject).Settings;

    /// <summary>The settings in force. The compatibility level and the mode are never null.</summary>
    public SchemaSettings EffectiveSettingsOf(string subject)
    {
        var (_, config, mode) = SettingsOf(subject);
        return new(
            subject,
            config with
            {
                Compatibility = config.Compatibility ?? Global.Config.Compatibility ?? SchemaCompatibility.Backward,
                Normalize = config.Normalize ?? Global.Config.Normalize,
            },
            Global.Mode == SchemaMode.ReadOnlyOverride ? Global.Mode : mode ?? Global.Mode ?? SchemaMode.ReadWrite);
    }

    /// <summary>Null if the change was not applied recently.</summary>
    public ImmutableArray<int>? FindChange(long id) =>
        RecentChanges.FindIndex(change => change.Id == id) is >= 0 and var index ? RecentChanges[index].Versions : null;
}
