using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Broker.State.Schemas.SchemaOutcome;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>
/// Adds a version and assigns its id. Pure, and parses nothing: the proposer has checked compatibility, and the
/// command applies only if what it checked against is unchanged.
/// </summary>
internal static class RegistrationRules
{
    /// <summary>Tells the proposer to check again. Clients never see it.</summary>
    public const ErrorCode Conflict = ErrorCode.CatalogConflict;

    /// <param name="schema">Its id is 0, except in an import.</param>
    /// <param name="number">0 for the next version.</param>
    /// <param name="expected">The <see cref="Fingerprint"/> that the proposer saw.</param>
    public static SchemaOutcome Register(SchemaStore store, string name, PackedSchema schema, int number, long expected)
    {
        if (FindRegistered(store, name, schema.Guid, schema.Id, number) is { } existing)
        {
            return Done(store, existing.Number);
        }

        var isImport = schema.Id != 0;
        if (Fingerprint(store, name) != expected || store.Link(schema, allowsDeleted: isImport) is not { } linked)
        {
            return Refuse(Conflict, $"{NameOf(name)} or a reference has changed during the registration.");
        }

        var subject = store.SubjectOf(name);
        var next = number > 0 ? number : subject.NextNumber;
        var id = isImport ? schema.Id : store.Find(schema.Guid)?.Id ?? store.NextId;
        var refusal = RefuseMode(store, name, isImport)
            ?? RefuseLimits(subject, id, next)
            ?? (isImport ? RefuseImport(store, subject, schema, (int)next) : RefuseNumber(subject, next));
        var stored = new StoredSchema(schema with { Id = (int)id }, linked.Dependencies);
        return refusal ?? WithinLimit(store, store.With(new StoredVersion(name, (int)next, stored)), next);
    }

    /// <summary>The version that makes a registration unnecessary. An id or number of 0 matches any.</summary>
    public static StoredVersion? FindRegistered(SchemaStore store, string subject, Guid guid, int id, int number)
    {
        var found = number > 0 ? store.Find(new VersionKey(subject, number))
            : id > 0 ? store.SubjectOf(subject).Versions.FindLast(one => one.Schema.Id == id && !one.IsDeleted)
            : store.FindVersion(subject, guid);
        return found is { IsDeleted: false } && found.Schema.Guid == guid && (id == 0 || found.Schema.Id == id)
            ? found
            : null;
    }

    /// <summary>A hash of all that a compatibility check depends on: the level and the versions (FNV-1a).</summary>
    public static long Fingerprint(SchemaStore store, string subject)
    {
        const long Prime = 0x100000001B3;
        var hash = (1 + (long)store.EffectiveSettingsOf(subject).Config.Compatibility!) * Prime;
        foreach (var version in store.SubjectOf(subject).Versions.Where(static version => !version.IsDeleted))
        {
            hash = (((hash ^ version.Number) * Prime) ^ version.Schema.Id) * Prime;
        }

        return hash;
    }

    private static SchemaOutcome? RefuseMode(SchemaStore store, string subject, bool isImport) =>
        RefuseReadOnly(store, subject) ?? (isImport, store.EffectiveSettingsOf(subject).Mode) switch
        {
            (true, not SchemaMode.Import) => NotPermitted($"{NameOf(subject)} is not in import mode: omit the id."),
            (false, SchemaMode.Import) => NotPermitted(
                $"{NameOf(subject)} is not in read-write mode. In import mode, give the schema's id."),
            _ => (SchemaOutcome?)null,
        };

    private static SchemaOutcome? RefuseLimits(StoredSubject subject, long id, long number) =>
        id > int.MaxValue ? Refuse(ErrorCode.SchemaRegistryFull, "The registry has assigned its highest schema id.")
        : number > int.MaxValue || subject.Versions.Count >= SchemaStoreLimits.VersionsMax
            ? Refuse(
                ErrorCode.SchemaRegistryFull,
                $"{NameOf(subject.Name)} has reached its limit of {SchemaStoreLimits.VersionsMax} versions, or the "
                + "highest version number. Permanently delete unused versions.")
        : null;

    private static SchemaOutcome? RefuseNumber(StoredSubject subject, long number) => number == subject.NextNumber
        ? null
        : Refuse(
            ErrorCode.InvalidSchema,
            "Version is not one more than previous version. "
            + $"The next version of subject {Quote(subject.Name)} is {subject.NextNumber}; found {number}.");

    // Importing a soft-deleted version again restores it.
    private static SchemaOutcome? RefuseImport(
        SchemaStore store, StoredSubject subject, PackedSchema schema, int number) =>
        !store.AllowsId(schema.Id, schema.Guid)
            ? NotPermitted(
                $"Overwrite new schema with id {schema.Id} is not permitted. "
                + $"Id {schema.Id} belongs or belonged to another schema, and ids are never reused.")
        : store.FindByAnyGuid(schema.ImportedGuid) is { } other && other.Guid != schema.Guid
            ? NotPermitted($"GUID {schema.ImportedGuid} belongs to schema {other.Id}, which has other content.")
        : subject.Find(number) is { } taken && taken.Schema.Id != schema.Id
            ? NotPermitted($"Version {number} of subject {Quote(subject.Name)} already has schema {taken.Schema.Id}.")
        : null;

    private static SchemaOutcome NotPermitted(string message) => Refuse(ErrorCode.SchemaOperationNotPermitted, message);
}
