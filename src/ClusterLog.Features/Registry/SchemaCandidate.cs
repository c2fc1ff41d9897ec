using System.Text;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Compression;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Schemas;

namespace ClusterLog.Features.Registry;

/// <summary>
/// A schema that a client has sent, with its references resolved. It is parsed only when needed. Every member may throw
/// <see cref="SchemaException"/>. Not thread safe.
/// </summary>
internal sealed class SchemaCandidate
{
    /// <summary>How many of a subject's newest versions are parsed to find one that differs only in form.</summary>
    private const int EquivalentsMax = 50;

    private readonly List<StoredSchema> _dependencies;
    private readonly Dictionary<string, Guid> _guidsByMetadata = [];
    private readonly bool _normalizes;
    private readonly bool _limitsTokens;
    private readonly bool _inheritsMetadata;
    private SchemaDefinition _definition;

    /// <param name="access">Null for the broker itself.</param>
    /// <param name="allowsDeleted">Whether it may reference soft-deleted versions.</param>
    public SchemaCandidate(
        SubjectAccess? access, SchemaStore store, SchemaDefinition sent, bool normalizes, bool allowsDeleted)
    {
        ValidateSize(sent.Text);
        if (sent.References.Count > SchemaLimits.ReferencesMax)
        {
            throw new SchemaException($"It has more than {SchemaLimits.ReferencesMax} references.");
        }

        var references = sent.References.Distinct().ToList();
        if (references.CountBy(static one => one.Name).FirstOrDefault(static name => name.Value > 1).Key is { } twice)
        {
            throw new SchemaException($"It has two references named {SchemaOutcome.Quote(twice)}.");
        }

        references = normalizes ? [.. references.OrderBy(static one => one.Name, StringComparer.Ordinal)] : references;
        var versions = references.ConvertAll(one => Resolve(access, store, one, sent.Format, allowsDeleted));
        _dependencies = versions.ConvertAll(static version => version.Schema);
        _normalizes = normalizes;
        _limitsTokens = access is not null;
        _inheritsMetadata = sent.Metadata.Length == 0;
        _definition = sent with
        {
            References =
            [
                .. references.Zip(
                    versions, static (one, found) => new SchemaReference(one.Name, found.Subject, found.Number)),
            ],
            Metadata = SchemaMetadata.Normalize(sent.Metadata),
        };
    }

    public SchemaFormat Format => _definition.Format;

    public ParsedSchema Parsed => field ??= SchemaParser.Parse(_definition, _dependencies, out _, _limitsTokens);

    /// <summary>The GUID of the schema as it would be stored.</summary>
    public Guid Guid => GuidWith(_definition.Metadata);

    private string Text => _normalizes ? Parsed.NormalizedText : Parsed.Text;

    /// <summary>The version of a subject that has this schema; a soft-deleted one only if there is no other.</summary>
    public StoredVersion? FindIn(SchemaStore store, string subject, ParsedSchemaCache cache)
    {
        // Most clients send the stored text, which then needs no parsing.
        var found = store.FindVersion(subject, SchemaGuid.Of(_definition, _dependencies));
        found = found is { IsDeleted: false } ? found : store.FindVersion(subject, Guid) ?? found;
        if (found is { IsDeleted: false })
        {
            return found;
        }

        var newest = store.SubjectOf(subject).Versions.Reverse().Where(static version => !version.IsDeleted)
            .Take(EquivalentsMax);
        var equivalent = newest.FirstOrDefault(version => IsEquivalent(version.Schema, _definition.Metadata, cache));
        var inherited = FindInheritedMetadata(store.SubjectOf(subject));
        if (equivalent is null && _definition.Metadata.Length > 0)
        {
            equivalent = newest.FirstOrDefault(version =>
                HasContent(version.Schema, SchemaMetadata.AddVersion(_definition.Metadata, version.Number), cache));
        }

        if (equivalent is not null || inherited.Length == 0)
        {
            return equivalent ?? found;
        }

        var heir = store.FindVersion(subject, GuidWith(inherited));
        return heir is { IsDeleted: false } ? heir : newest.FirstOrDefault(HasInherited) ?? found ?? heir;

        bool HasInherited(StoredVersion version) =>
            HasContent(version.Schema, SchemaMetadata.ForVersion(inherited, version.Number), cache);
    }

    /// <summary>For a new version: takes the latest one's metadata if the request had none, and numbers it.</summary>
    public void InheritMetadata(StoredSubject subject, int number)
    {
        var metadata = _inheritsMetadata ? FindInheritedMetadata(subject) : _definition.Metadata;
        _definition = _definition with { Metadata = SchemaMetadata.ForVersion(metadata, number) };
    }

    public PackedSchema Pack(int id)
    {
        // An import or a link copies what another registry already holds.
        if (id == 0 && Parsed.RegistrationProblem is { } problem)
        {
            throw new SchemaException(problem);
        }

        var textBytes = ValidateSize(Text);
        var plain = Encoding.UTF8.GetBytes(Text + _definition.Metadata);
        var body = new byte[plain.Length + (plain.Length >> 7) + 128];
        return ZstdFrame.TryCompress(plain, body, out var length)
            ? new(
                id,
                Guid,
                Format,
                _definition.References,
                _dependencies.ConvertAll(static one => one.Guid),
                textBytes,
                plain.Length - textBytes,
                body.AsSpan(0, length).ToArray())
            : throw new InvalidOperationException($"{plain.Length} bytes of a schema do not fit into {body.Length}.");
    }

    private static int ValidateSize(string text) =>
        Encoding.UTF8.GetByteCount(text) is var bytes && bytes <= SchemaLimits.SchemaBytesMax
            ? bytes
            : throw new SchemaException($"It has {bytes} bytes; the limit is {SchemaLimits.SchemaBytesMax}.");

    private static StoredVersion Resolve(
        SubjectAccess? access, SchemaStore store, SchemaReference reference, SchemaFormat format, bool allowsDeleted)
    {
        if (!SubjectAccess.IsValidName(reference.Name) || !SubjectAccess.IsValidName(reference.Subject))
        {
            throw new SchemaException(
                $"A reference needs a name and a subject of 1 to {SchemaStoreLimits.NameBytesMax} bytes, without "
                + "control characters.");
        }

        var subject = store.SubjectOf(access is null ? reference.Subject
            : reference.Version > 0 ? access.ResolveToRead(store, reference.Subject, reference.Version)
            : access.Resolve(store, reference.Subject, AclOperation.Read));
        var version = reference.Version == SubjectVersion.Latest ? subject.Latest : subject.Find(reference.Version);
        var problem = version is null || (version.IsDeleted && !allowsDeleted) ? "does not exist"
            : version.Schema.Format != format ? $"has format {version.Schema.Format}, not {format}"
            : version.Schema.Depth >= SchemaLimits.ReferenceDepthMax
                ? $"makes a chain of more than {SchemaLimits.ReferenceDepthMax} references"
            : null;
        return problem is null ? version! : throw new SchemaException(
            $"Reference {SchemaOutcome.Quote(reference.Name)} to version {reference.Version} of subject "
            + $"{SchemaOutcome.Quote(reference.Subject)} {problem}.");
    }

    /// <summary>The metadata can differ for each version, so this hashes the text only to confirm a match.</summary>
    private bool HasContent(StoredSchema stored, string metadata, ParsedSchemaCache cache)
    {
        if (stored.Packed.TextBytes == Encoding.UTF8.GetByteCount(Text))
        {
            var content = stored.Unpack();
            if (content.Text == Text && content.Metadata == metadata && stored.Guid == GuidWith(metadata))
            {
                return true;
            }
        }

        return IsEquivalent(stored, metadata, cache);
    }

    /// <summary>
    /// Matches a version that was registered without normalization. Also matches an Avro version with references to
    /// the same schema with the referenced types inlined, which is what generated classes hold.
    /// </summary>
    private bool IsEquivalent(StoredSchema stored, string metadata, ParsedSchemaCache cache)
    {
        var references = stored.Packed.References;
        var isInlined = Format == SchemaFormat.Avro && references.Count > 0 && _definition.References.Count == 0;
        var mayMatch = isInlined || (_normalizes && references.ToHashSet().SetEquals(_definition.References));
        if (!mayMatch || stored.Format != Format || stored.Unpack().Metadata != metadata)
        {
            return false;
        }

        var parsed = cache.TryGet(stored, out var cached) ? cached : ParsedSchemaCache.Parse(stored);
        if (isInlined && parsed.Format("resolved") is var resolved && resolved != parsed.Text)
        {
            parsed = SchemaParser.Parse(new(Format, resolved), [], out _);
        }

        return parsed.NormalizedText == Parsed.NormalizedText;
    }

    private Guid GuidWith(string metadata)
    {
        if (!_guidsByMetadata.TryGetValue(metadata, out var guid))
        {
            guid = SchemaGuid.Of(_definition with { Text = Text, Metadata = metadata }, _dependencies);
            _guidsByMetadata.Add(metadata, guid);
        }

        return guid;
    }

    private string FindInheritedMetadata(StoredSubject subject) =>
        _inheritsMetadata && subject.Latest?.Schema.Packed.MetadataBytes > 0
            ? subject.Latest.Schema.Unpack().Metadata
            : "";
}
