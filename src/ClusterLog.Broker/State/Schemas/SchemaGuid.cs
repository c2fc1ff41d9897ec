using System.Buffers;
using System.Security.Cryptography;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>
/// A schema's identity: a version 8 UUID from SHA-256. It covers the content of the references, because the number of a
/// permanently deleted version can be used again. Stored GUIDs depend on this layout.
/// </summary>
internal static class SchemaGuid
{
    /// <param name="dependencies">The schema of each reference.</param>
    public static Guid Of(SchemaDefinition definition, IReadOnlyList<StoredSchema> dependencies)
    {
        var content = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(content);
        writer.Write((long)definition.Format);
        WireText.Write(ref writer, definition.Text);
        WireText.Write(ref writer, definition.Metadata);
        foreach (var (reference, schema) in definition.References.Zip(dependencies))
        {
            writer.Write(reference.Name);
            writer.Write(reference.Subject);
            writer.Write(reference.Version);
            WireId.Write(ref writer, schema.Guid);
        }

        writer.Flush();
        var hash = SHA256.HashData(content.WrittenSpan);
        (hash[6], hash[8]) = ((byte)(0x80 | (hash[6] & 0x0F)), (byte)(0x80 | (hash[8] & 0x3F)));
        return new(hash.AsSpan(0, 16), bigEndian: true);
    }
}
