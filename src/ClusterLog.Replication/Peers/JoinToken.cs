using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// How a broker proves that it has the cluster's join token without sending it: a keyed digest of what it asks for. Who
/// has listened to it can ask for the same once more, which changes nothing, and for nothing else.
/// </summary>
internal static class JoinToken
{
    /// <summary>The fewest characters of a token: a shorter one could be guessed.</summary>
    public const int LengthMin = 16;

    /// <summary>The most characters of a token.</summary>
    public const int LengthMax = 512;

    /// <summary>The proof for a broker of this id, with this data directory, at this address.</summary>
    public static byte[] Prove(string token, string clusterName, int brokerId, long directoryId, string peerAddress)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(5);
        writer.Write("clusterlog join 1");
        writer.Write(clusterName);
        writer.Write(brokerId);
        writer.Write(directoryId);
        writer.Write(peerAddress);
        writer.Flush();
        return HMACSHA256.HashData(Encoding.UTF8.GetBytes(token), output.WrittenSpan);
    }

    /// <summary>Whether two proofs are the same; takes as long wherever they differ.</summary>
    public static bool IsSame(ReadOnlySpan<byte> proof, ReadOnlySpan<byte> expected) =>
        CryptographicOperations.FixedTimeEquals(proof, expected);
}
