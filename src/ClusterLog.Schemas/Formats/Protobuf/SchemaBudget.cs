using System.Text;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Counts the work for one schema and its references, and throws at a limit.</summary>
internal sealed class SchemaBudget
{
    private long _bytes;
    private long _nameChars;

    public static SchemaException TooLarge() => new($"The schema is larger than {SchemaLimits.SchemaBytesMax} bytes.");

    public void AddFile(string text)
    {
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (bytes > SchemaLimits.SchemaBytesMax)
        {
            throw TooLarge();
        }

        if ((_bytes += bytes) > SchemaLimits.ResolvedBytesMax)
        {
            throw new SchemaException(
                $"The schema and its references are larger than {SchemaLimits.ResolvedBytesMax} bytes.");
        }
    }

    public void AddName(string fullName)
    {
        if ((_nameChars += fullName.Length) > ProtobufLimits.NameCharsTotalMax)
        {
            throw new SchemaException(
                $"The schema's full names have more than {ProtobufLimits.NameCharsTotalMax} characters in total.");
        }
    }
}
