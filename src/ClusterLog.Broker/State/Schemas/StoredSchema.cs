using System.Collections.Immutable;
using System.Text;
using ClusterLog.Protocol.Compression;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>A registered schema, linked to those that it references. Immutable. Its text stays compressed.</summary>
/// <param name="dependencies">The schema of each reference.</param>
internal sealed class StoredSchema(PackedSchema packed, ImmutableArray<StoredSchema> dependencies)
{
    public PackedSchema Packed => packed;

    public ImmutableArray<StoredSchema> Dependencies => dependencies;

    public int Id => packed.Id;

    /// <summary>Equal for equal content. Only an import gives the same content several ids.</summary>
    public Guid Guid => packed.Guid;

    /// <summary>The GUID that clients are given. An imported one is also understood by the other registry.</summary>
    public Guid PublicGuid => packed.ImportedGuid == Guid.Empty ? packed.Guid : packed.ImportedGuid;

    public SchemaFormat Format => packed.Format;

    /// <summary>The length of its longest chain of references.</summary>
    public int Depth { get; } = dependencies.IsEmpty ? 0 : 1 + dependencies.Max(static one => one.Depth);

    /// <summary>What it counts towards <see cref="SchemaStoreLimits.BytesMax"/>.</summary>
    public int SizeBytes { get; } = SchemaStoreLimits.OverheadBytes + packed.Body.Length + packed.References.Sum(
        static one => SchemaStoreLimits.OverheadBytes + Encoding.UTF8.GetByteCount(one.Name + one.Subject));

    /// <summary>An upper bound for the size of its definition in a response.</summary>
    public int UnpackedBytes => SizeBytes + packed.TextBytes + packed.MetadataBytes;

    /// <summary>Returns null if the body is corrupt.</summary>
    public static SchemaDefinition? TryUnpack(PackedSchema schema)
    {
        var bytes = new byte[schema.TextBytes + schema.MetadataBytes];
        return ZstdFrame.TryDecompress(schema.Body.Span, bytes)
            ? new(schema.Format, Encoding.UTF8.GetString(bytes.AsSpan(0, schema.TextBytes)))
            {
                References = schema.References,
                Metadata = Encoding.UTF8.GetString(bytes.AsSpan(schema.TextBytes)),
            }
            : null;
    }

    public SchemaDefinition Unpack() =>
        TryUnpack(packed) ?? throw new InvalidDataException($"The stored text of schema {Id} is corrupt.");
}
