using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.State.Tiering;

/// <summary>Encodes a data key as a binary, which is empty if there is no key.</summary>
internal static class DataKeyField
{
    public static void Write(ref WireWriter writer, byte[] key) => writer.WriteBinary(key);

    public static byte[] Read(ref WireReader reader)
    {
        var key = reader.ReadBinary().ToArray();
        if (key.Length is not (0 or EncryptionKey.SizeBytes))
        {
            reader.Fail($"no key or one of {EncryptionKey.SizeBytes} bytes", $"{key.Length} bytes");
        }

        return key;
    }
}
