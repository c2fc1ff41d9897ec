using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Features.Registry;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Schemas;

/// <summary>
/// Plans the commands that bring a scanned registry into this cluster. It notes on each version what prevents that.
/// It never changes the meaning of an id or a version, or what is current in the subjects of a local topic.
/// </summary>
internal sealed class SchemaMerge(RegistryScan scan, MetadataSnapshot snapshot, LinkInfo link)
{
    private const int PartBytes = 512 << 10;
    private const int PartVersionsMax = 200;

    /// <summary>The store after the commands that were planned so far.</summary>
    private SchemaStore _store = snapshot.Schemas;

    /// <summary>The subjects whose configuration differs and stays; the empty name stands for the registry.</summary>
    public List<string> KeptConfigs { get; } = [];

    /// <summary>The command that keeps this cluster's next ids away from the source's; null if they are.</summary>
    public RestoreSchemasCommand? ReserveIds() => _store.NextId < scan.HighestId + (SchemaStoreLimits.IdGap / 2L)
        && NextIdAfter(scan.HighestId) is var nextId && nextId > _store.NextId
            ? new(SchemaArchive.Empty with { NextId = nextId })
            : null;

    public List<RestoreSchemasCommand> AddVersions()
    {
        // What was permanently deleted here is read again in its subject's turn.
        foreach (var versions in scan.Subjects.Values.Select(static subject => subject.Versions))
        {
            var lost = versions.Where(one => one.Value is { Unstored: null, Problem: null } && !Has(one.Value.Id));
            lost.ToList().ForEach(one => versions.Remove(one.Key));
        }

        var waiting = scan.Subjects.Values.SelectMany(static subject => subject.Versions.Values)
            .Where(static version => version.Unstored is not null)
            .ToHashSet();
        var unknown = waiting.Select(static version => version.Id).Where(id => !Has(id));
        var nextId = unknown.Any() ? NextIdAfter(unknown.Max()) : 1;
        var added = new List<(ArchivedVersion Version, PackedSchema Schema)>();
        while (waiting.Where(version => IsLinkable(version.Unstored!, waiting)).ToList() is [_, ..] ready)
        {
            ready.OrderBy(static one => one.Unstored!.Version).ToList().ForEach(version => Add(version, added));
            waiting.ExceptWith(ready);
        }

        foreach (var version in waiting)
        {
            version.Problem = "A schema that it references is missing or differs here.";
        }

        var bytes = 0L;
        var parts = added.ToLookup(one => (bytes += new StoredSchema(one.Schema, []).SizeBytes) / PartBytes)
            .SelectMany(static part => part.Chunk(PartVersionsMax))
            .Select(part => SchemaArchive.Empty with
            {
                Schemas = [.. part.Select(static one => one.Schema)],
                Versions = [.. part.Select(static one => one.Version)],
            })
            .ToList();
        parts = parts.Count == 0 && nextId > _store.NextId ? [SchemaArchive.Empty] : parts;
        return parts.ConvertAll(part => new RestoreSchemasCommand(part with { NextId = nextId }));
    }

    /// <summary>Soft deletions and configurations. Those that this cluster would refuse are left out.</summary>
    public List<(SchemaCommand Command, string Subject, string Action)> Follow(Func<long> nextChangeId)
    {
        var deletions =
            from subject in scan.Subjects
            where !IsLocal(subject.Key)
            from version in subject.Value.Versions
            where version.Value.IsDeleted
            where _store.Find(new VersionKey(subject.Key, version.Key)) is { IsDeleted: false } stored
                && stored.Schema.Id == version.Value.Id
            let command = new DeleteSchemasCommand(nextChangeId(), subject.Key, version.Key, IsPermanent: false)
            select ((SchemaCommand)command, subject.Key, $"soft-delete version {version.Key}");
        var configs = scan.Subjects.Select(static one => (one.Key, one.Value.Config)).Prepend(("", scan.Global))
            .SelectMany(one => Configure(one.Item1, one.Item2, nextChangeId));
        return [.. deletions.Concat(configs).Where(change => TryApply(change.Item1))];
    }

    private IEnumerable<(SchemaCommand, string, string)> Configure(
        string subject, SchemaConfig? source, Func<long> nextChangeId)
    {
        var current = _store.SettingsOf(subject).Config;
        var wanted = current with { Compatibility = source?.Compatibility, Normalize = source?.Normalize };
        var isGlobal = subject.Length == 0;
        if (source is null || wanted == current || (isGlobal ? Effective(wanted) == Effective(current) : !Has(subject)))
        {
            yield break;
        }

        if (TopicOf(subject) is { IsMirror: true } topic && topic.MirrorLink != link.Name)
        {
            // The topic's own link copies it.
            yield break;
        }

        // The registry's configuration also governs the subjects that exist only here.
        if (isGlobal ? _store.Subjects.Keys.Any(name => !scan.Subjects.ContainsKey(name)) : IsLocal(subject))
        {
            KeptConfigs.Add(subject);
            yield break;
        }

        // An update cannot unset a value.
        if ((wanted.Compatibility is null && current.Compatibility is not null)
            || (wanted.Normalize is null && current.Normalize is not null))
        {
            yield return Alter(SchemaSettingsAction.DeleteConfig, "reset the configuration");
        }

        if (wanted != SchemaConfig.Empty)
        {
            yield return Alter(SchemaSettingsAction.UpdateConfig, $"set the compatibility to {wanted.Compatibility}");
        }

        (SchemaCommand, string, string) Alter(SchemaSettingsAction action, string text) =>
            (new AlterSchemaSettingsCommand(nextChangeId(), action, new(subject, wanted, null)), subject, text);

        static (SchemaCompatibility, bool) Effective(SchemaConfig config) =>
            (config.Compatibility ?? SchemaCompatibility.Backward, config.Normalize ?? false);
    }

    private void Add(ScannedVersion scanned, List<(ArchivedVersion, PackedSchema)> added)
    {
        var version = scanned.Unstored!;
        if (SchemaImport.TryPack(_store, version, out var problem) is not { } packed)
        {
            scanned.Problem = problem;
            return;
        }

        var isDeleted = scanned.IsDeleted || IsLocal(version.Subject);
        var archived = new ArchivedVersion(version.Subject, version.Version, version.Id, isDeleted);
        var taken = _store.Find(new VersionKey(version.Subject, version.Version))?.Schema.Id;
        var isStored = taken == version.Id
            || (taken is not null && _store.VersionsOf(version.Id).Any(one => one.Subject == version.Subject));
        scanned.Problem =
            !_store.AllowsId(packed.Id, packed.Guid) ? "Its id stands for another schema here."
            : _store.FindByAnyGuid(packed.ImportedGuid) is { } other && other.Guid != packed.Guid
                ? $"Its GUID stands for schema {other.Id} here."
            : isStored || TryApply(new RestoreSchemasCommand(new(1, 0, [packed], [archived], [], []))) ? null
            : "This cluster's registry is full.";
        if (scanned.Problem is null && !isStored)
        {
            added.Add((archived, packed));
        }

        if (scanned.Problem is null && taken is not null && taken != version.Id)
        {
            scanned.Problem = $"That version is schema {taken} here. Only its id resolves, as a soft-deleted version. "
                + "To follow the source, delete the subject here permanently.";
        }
    }

    // The referenced version must be the source's, or the schema would mean something else here.
    private bool IsLinkable(SubjectVersion version, HashSet<ScannedVersion> waiting) =>
        version.Schema.References.All(reference =>
            scan.Subjects.TryGetValue(reference.Subject, out var subject)
            && subject.Versions.TryGetValue(reference.Version, out var known)
            && known.Problem is null
            && !waiting.Contains(known));

    private bool TryApply(SchemaCommand command)
    {
        var next = command.ApplyTo(_store).Store;
        _store = next ?? _store;
        return next is not null;
    }

    private bool Has(int id) => _store.Find(id) is not null;

    private bool Has(string subject) => !_store.SubjectOf(subject).Versions.IsEmpty;

    private bool IsLocal(string subject) => TopicOf(subject) is { IsMirror: false };

    private TopicConfig? TopicOf(string subject) =>
        TopicSubjects.TopicOf(subject) is { } name ? snapshot.Topics.GetValueOrDefault(name)?.Config : null;

    // The link's share keeps two clusters that copy each other from skipping to the same id.
    private long NextIdAfter(int highest)
    {
        var gap = SchemaStoreLimits.IdGap + (link.Id % SchemaStoreLimits.IdGap);
        return highest + 1L + Math.Min(gap, (int.MaxValue - highest) / 2);
    }
}
