namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>Damages valid input.</summary>
internal static class Mutations
{
    /// <summary>CBOR's long lengths, containers, tag, floats and break, and characters of numbers and ARNs.</summary>
    private static readonly byte[] Odd =
        [0x1B, 0x3B, 0x5B, 0x5F, 0x7F, 0x9B, 0x9F, 0xBF, 0xC1, 0xF6, 0xFB, 0xFF, 0, .. "-09e./:"u8];

    public static byte[] Apply(byte[] valid, Random random)
    {
        List<byte> bytes = [.. valid];
        for (var left = random.Next(1, 3); left > 0 && bytes.Count > 0; left--)
        {
            var at = random.Next(bytes.Count);
            var length = random.Next(bytes.Count - at) + 1;
            switch (random.Next(8))
            {
                case 0:
                    bytes.RemoveRange(at, length);
                    break;
                case 1:
                    bytes.InsertRange(at, bytes.GetRange(at, length));
                    break;
                case 2:
                    bytes.InsertRange(at, Enumerable.Repeat(Odd[random.Next(Odd.Length)], random.Next(1, 40)));
                    break;
                case 3 or 4:
                    bytes[at] ^= (byte)(1 << random.Next(8));
                    break;
                default:
                    bytes[at] = Odd[random.Next(Odd.Length)];
                    break;
            }
        }

        return [.. bytes];
    }
}
