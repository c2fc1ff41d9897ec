using System.Text;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Text that may exceed the limit on a request's strings: a bin of UTF-8.</summary>
internal static class WireText
{
    public static string Read(ref WireReader reader) => Encoding.UTF8.GetString(reader.ReadBinary());

    public static void Write(ref WireWriter writer, string? text) =>
        writer.WriteBinary(Encoding.UTF8.GetBytes(text ?? string.Empty));
}
