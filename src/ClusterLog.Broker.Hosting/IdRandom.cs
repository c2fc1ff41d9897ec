using System.Buffers.Binary;
using System.Security.Cryptography;

namespace ClusterLog.Broker.Hosting;

/// <summary>Draws 64-bit ids from the operating system. A seeded <see cref="Random"/> has only 2^31 different sequences.</summary>
internal sealed class IdRandom : Random
{
    public override long NextInt64(long minValue, long maxValue)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        RandomNumberGenerator.Fill(bytes);
        return minValue + (long)Math.BigMul(BinaryPrimitives.ReadUInt64LittleEndian(bytes), (ulong)(maxValue - minValue), out _);
    }
}
