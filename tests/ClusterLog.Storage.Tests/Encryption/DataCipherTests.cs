using System.Buffers.Binary;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Records;

namespace ClusterLog.Storage.Tests.Encryption;

public sealed class DataCipherTests
{
    private readonly EncryptionKey _key = new([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);

    [Fact]
    public void TryDecrypt_GoldenBytesFromNodeCrypto_GivesThePlaintext()
    {
        var stored = Convert.FromHexString("e30a16ab0b2ed326f307070707070707070707070707070707050000001c00efe4e469b21389357eb784eb8809");
        Assert.True(new DataCipher([_key]).TryDecrypt(stored, "context"u8));
        Assert.Equal("hello"u8.ToArray(), stored[..5]);
    }

    [Fact]
    public void Encrypt_AcrossThreadsRestartsAndSalts_NeverRepeatsAKeystream()
    {
        DataCipher[] starts = [new([_key], saltBytesMax: 5_600), new([_key], saltBytesMax: 5_600)];
        var outputs = new byte[10_000][];
        Parallel.For(0, outputs.Length, i => outputs[i] = starts[i % 2].Encrypt(new byte[16], []));

        Assert.Distinct(outputs.Select(stored => Convert.ToHexString(stored, 0, 16)));
        Assert.Equal(100, outputs.DistinctBy(stored => Convert.ToHexString(stored, 20, 16)).Count());
        Assert.All(outputs, stored => Assert.True(starts[0].TryDecrypt(stored, [])));
    }

    [Fact]
    public void TryDecrypt_UnknownKey_IsNotCorruption() => Assert.Throws<DataDirectoryException>(
        () => new DataCipher([EncryptionKey.Generate()]).TryDecrypt(new DataCipher([_key]).Encrypt("a"u8, []), []));

    [Theory]
    [InlineData(32)] // Group
    [InlineData(40)] // Index
    [InlineData(72)] // Ciphertext
    [InlineData(84)] // Salt
    [InlineData(100)] // Counter
    [InlineData(119)] // Tag
    public void TryDecrypt_RecordChangedUnderAValidChecksum_Fails(int position)
    {
        var cipher = new DataCipher([_key]);
        var record = new byte[RecordHeader.RecordBytes(8, cipher)];
        new RecordHeader(RecordType.Entry, 1, 2, new GroupId(3)).Write(record, "12345678"u8, cipher);
        record[position] ^= 1;
        BinaryPrimitives.WriteUInt32LittleEndian(record, Crc32C.Compute(record.AsSpan(4)));

        Assert.Equal(RecordReadResult.Ok, RecordHeader.TryRead(record, out var header, out _, out _));
        Assert.False(header.TryDecrypt(record.AsMemory(RecordHeader.SizeBytes), cipher, out _));
    }

    [Fact]
    public void EncryptAndDecrypt_OnceWarm_DoNotAllocate()
    {
        var (cipher, stored, least) = (new DataCipher([_key]), new byte[1_040], long.MaxValue);
        for (var i = 0; i < 10; i++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            cipher.Encrypt(stored.AsSpan(0, 1_000), stored, []);
            cipher.TryDecrypt(stored, []);
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.Equal(0, least);
    }

    [Fact]
    public void Parse_RandomKeys_AcceptsExactly32Bytes()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var secret = new byte[seed % 3 == 0 ? 32 : random.Next(70)];
            random.NextBytes(secret);
            var text = seed % 2 == 0 ? Convert.ToHexString(secret) : Convert.ToBase64String(secret);
            var key = MasterKeyFile.Parse(text.Insert(random.Next(text.Length + 1), " \r\n"));
            Assert.True(secret.Length == 32 ? key!.Secret.SequenceEqual(secret) : key is null, $"seed {seed}");
        }
    }
}
